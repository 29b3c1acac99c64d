/**
 * Counts each finished pod of a Job exactly once, even if the controller crashes midway. The pod's UID is first written
 * to the status, then its finalizer is removed, and only then is the counter incremented. Successes of an Indexed Job
 * need no UIDs, because the status lists the completed indexes. Pure.
 */
import type { Job } from '../../../../schemas/meta/object.js';
import { isFinished } from '../../pod-view.js';
import type { WorkloadObservation } from '../workload.js';
import { IndexSet } from './index-set.js';
import type { JobPod } from './job-pod.js';
import { verdictOn } from './job-policies.js';

/** Maximum number of UIDs in `uncountedTerminatedPods`. */
const UNCOUNTED_MAX = 500;

export const isIndexed = ({ spec }: Job): boolean => spec.completionMode === 'Indexed';
/** Whether a terminating pod is replaced only after it has failed. */
export const replacesOnlyFailed = ({ spec }: Job): boolean => spec.podReplacementPolicy === 'Failed';

/** By default a terminating pod counts as failed, because it would never report failure if its node is gone. */
export const hasFailed = (pod: JobPod, job: Job): boolean =>
  pod.phase === 'Failed' ||
  pod.isInterrupted ||
  (!replacesOnlyFailed(job) && pod.terminating && pod.phase !== 'Succeeded');

export const hasSucceeded = (pod: JobPod): boolean => pod.phase === 'Succeeded' && !pod.isInterrupted;

const hasValidIndex = ({ index }: JobPod, job: Job): boolean =>
  !isIndexed(job) || (index >= 0 && index < (job.spec.completions ?? 0));

interface Uids {
  readonly succeeded: readonly string[];
  readonly failed: readonly string[];
}

const uidsIn = ({ status }: Job): Uids => {
  const { succeeded = [], failed = [] } = status?.uncountedTerminatedPods ?? {};
  return { succeeded, failed };
};

/** All successes and failures so far, whether or not the status counts them yet. */
export interface PodOutcomes {
  readonly succeeded: number;
  readonly failed: number;
  /** Undefined unless the Job is Indexed. */
  readonly completed: IndexSet | undefined;
  /** Undefined without `backoffLimitPerIndex`. */
  readonly failedIndexes: IndexSet | undefined;
}

/** Returns the tracked pods that are not yet listed in `uncountedTerminatedPods`, finished or not. */
function uncountedOf(owner: Job, pods: readonly JobPod[]): readonly JobPod[] {
  const { succeeded, failed } = uidsIn(owner);
  const listed = new Set([...succeeded, ...failed]);
  return pods.filter((pod) => pod.isTracked && hasValidIndex(pod, owner) && !listed.has(pod.uid));
}

export const isCountingOutcomes = (owner: Job, pods: readonly JobPod[]): boolean =>
  uncountedOf(owner, pods).some((pod) => pod.phase === 'Succeeded' || hasFailed(pod, owner));

export function outcomesOf({ owner, pods }: WorkloadObservation<Job, JobPod>): PodOutcomes {
  const { status = {}, spec } = owner;
  const uids = uidsIn(owner);
  const fresh = uncountedOf(owner, pods);
  const successes = fresh.filter(hasSucceeded);
  const failures = fresh.filter((pod) => hasFailed(pod, owner) && verdictOn(pod, owner).action !== 'Ignore');
  const completed = isIndexed(owner)
    ? IndexSet.parse(status.completedIndexes, spec.completions ?? 0).with(successes.map(({ index }) => index))
    : undefined;
  return {
    succeeded: completed?.size ?? (status.succeeded ?? 0) + uids.succeeded.length + successes.length,
    failed: (status.failed ?? 0) + uids.failed.length + failures.length,
    completed,
    failedIndexes: failedIndexesOf(owner, failures),
  };
}

function failedIndexesOf(job: Job, failures: readonly JobPod[]): IndexSet | undefined {
  const { backoffLimitPerIndex: limit, completions = 0 } = job.spec;
  if (limit === undefined) return undefined;
  const lost = failures.filter((pod) => pod.failures >= limit || verdictOn(pod, job).action === 'FailIndex');
  return IndexSet.parse(job.status?.failedIndexes, completions).with(lost.map(({ index }) => index));
}

export interface JobTally {
  readonly succeeded: number;
  readonly failed: number;
  readonly uncounted: Uids;
  /** Pods that need no further counting, so that their finalizer can be removed. */
  readonly done: readonly JobPod[];
}

export interface Closing {
  /** The Job is failing, so all running pods count as failed. */
  readonly isFailed: boolean;
  /** The Job's result is already in its status, or the Job is being deleted. Running pods will not be counted. */
  readonly isFinished: boolean;
  /** Pods that keep their finalizer until a replacement has taken over the failure count of their index. */
  readonly retained: ReadonlySet<JobPod>;
}

const NOBODY: ReadonlySet<JobPod> = new Set();

/** `released` are the pods whose finalizer has been removed since they were observed. */
export function tallyJob(
  { owner, pods }: WorkloadObservation<Job, JobPod>,
  closing: Closing,
  released = NOBODY,
): JobTally {
  const { status = {}, spec } = owner;
  const uids = uidsIn(owner);
  const tracked = pods.filter(({ isTracked }) => isTracked);
  const held = new Set(tracked.flatMap((pod) => (released.has(pod) ? [] : [pod.uid])));
  const left = {
    succeeded: uids.succeeded.filter((uid) => held.has(uid)),
    failed: uids.failed.filter((uid) => held.has(uid)),
  };
  const listed = new Set([...uids.succeeded, ...uids.failed]);
  const counted = IndexSet.parse(status.completedIndexes, spec.completions ?? 0);
  const done: JobPod[] = [];
  for (const pod of tracked) {
    const end = listed.has(pod.uid) ? 'none' : outcomeOf(pod, owner, closing, counted);
    if (end === 'none') done.push(pod);
    else if (end !== 'later' && left.succeeded.length + left.failed.length < UNCOUNTED_MAX) left[end].push(pod.uid);
  }
  return {
    succeeded: (status.succeeded ?? 0) + uids.succeeded.length - uids.succeeded.filter((uid) => held.has(uid)).length,
    failed: (status.failed ?? 0) + uids.failed.length - uids.failed.filter((uid) => held.has(uid)).length,
    uncounted: left,
    done,
  };
}

/** Returns how to count a pod now. `none` means that it has been counted or never will be. */
function outcomeOf(pod: JobPod, job: Job, closing: Closing, counted: IndexSet): keyof Uids | 'later' | 'none' {
  if (!hasValidIndex(pod, job)) return isFinished(pod) || pod.terminating || closing.isFinished ? 'none' : 'later';
  if (hasSucceeded(pod)) {
    if (!isIndexed(job)) return 'succeeded';
    return counted.has(pod.index) ? 'none' : 'later'; // Its index must be in the status first.
  }
  if (!hasFailed(pod, job) && !closing.isFailed) return closing.isFinished ? 'none' : 'later';
  if (closing.retained.has(pod)) return 'later';
  return verdictOn(pod, job).action === 'Ignore' ? 'none' : 'failed';
}
