/** A Job's backoff: 10 s after the first failure since its last success, doubling up to 10 minutes. */
import type { ControllerContext } from '../../../../runtime/reconcile/controller.js';
import type { View } from '../../../../runtime/views/view.js';
import { backOffMs } from '../../../../schemas/back-off.js';
import { type Job, keyOfObject } from '../../../../schemas/meta/object.js';
import type { Gather, WorkloadObservation } from '../workload.js';
import { hasFailed, hasSucceeded } from './job-count.js';
import { finishOf } from './job-finish.js';
import type { JobPod } from './job-pod.js';

const FIRST_MS = 10_000;
const MAX_MS = 600_000;
/** Further failures do not lengthen the backoff. */
const COUNTED_MAX = 7;

export const waitMs = (failures: number): number => (failures === 0 ? 0 : backOffMs(failures - 1, FIRST_MS, MAX_MS));

/** The successes and failures of a Job's pods that determine its backoff. */
export interface PodOutcomeHistory {
  /** Time of the last success. */
  readonly successMs: number;
  /** Times of the most recent failures since then, by pod UID. */
  readonly failures: ReadonlyMap<string, number>;
}

export interface JobObservation extends WorkloadObservation<Job, JobPod> {
  /** If absent, the backoff is computed from the existing pods alone. */
  readonly past?: PodOutcomeHistory;
}

const NOTHING: PodOutcomeHistory = { successMs: 0, failures: new Map() };

/** An untracked terminating pod does not count: either it was surplus, or `before` already has its failure. */
const isFailure = (pod: JobPod, job: Job): boolean =>
  pod.isTracked ? hasFailed(pod, job) : pod.phase === 'Failed' && !pod.terminating;

/**
 * Merges the existing pods, which survive a controller restart, with the deleted ones remembered in `before`. A node
 * whose clock is ahead reports failure times in the future. Such a failure is dated from when it was first observed, or
 * the next pod would be delayed by the skew.
 */
function outcomeHistory({ owner, pods, nowMs }: WorkloadObservation<Job, JobPod>, before = NOTHING): PodOutcomeHistory {
  const successMs = pods
    .filter(hasSucceeded)
    .reduce((last, { finishedMs }) => Math.max(last, finishedMs), before.successMs);
  const failureTimeOf = ({ uid, finishedMs }: JobPod) => before.failures.get(uid) ?? Math.min(finishedMs, nowMs);
  const failed = pods.filter((pod) => isFailure(pod, owner)).map((pod) => [pod.uid, failureTimeOf(pod)] as const);
  const newest = [...new Map([...before.failures, ...failed])]
    .filter(([, finishedMs]) => finishedMs > successMs)
    .sort(([, a], [, b]) => b - a)
    .slice(0, COUNTED_MAX);
  return { successMs, failures: new Map(newest) };
}

/** Returns when the next pod may be created. */
export function backoffUntilMs(seen: JobObservation): number {
  const { failures } = seen.past ?? outcomeHistory(seen);
  return Math.max(0, ...failures.values()) + waitMs(failures.size);
}

/**
 * Remembers the failures of deleted pods for the lifetime of this process. Otherwise repeatedly evicting new pods would
 * exhaust the backoff limit in seconds.
 */
export async function openOutcomeHistory(
  { watchChanges }: ControllerContext,
  jobs: View<Job>,
): Promise<Gather<Job, { readonly past: PodOutcomeHistory }, JobPod>> {
  const known = new Map<string, PodOutcomeHistory>();
  watchChanges(jobs, ({ before, after }) => {
    if (before && (before.metadata.uid !== after?.metadata.uid || finishOf(after))) known.delete(before.metadata.uid);
    return [];
  });
  return (seen) => {
    const { uid } = seen.owner.metadata;
    const past = outcomeHistory(seen, known.get(uid));
    if (jobs.get(keyOfObject(seen.owner))?.metadata.uid === uid) known.set(uid, past);
    return { past };
  };
}
