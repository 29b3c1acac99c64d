/** Computes how many pods a Job should run, and which to create or delete. Pure. */
import type { Job } from '../../../../schemas/meta/object.js';
import type { PodDraft } from '../pod-draft.js';
import { podsToDelete } from '../pod-deletion-rank.js';
import { isActive, isFinished } from '../../pod-view.js';
import { type WorkloadObservation, soonest } from '../workload.js';
import { IndexSet } from './index-set.js';
import { backoffUntilMs, type JobObservation, waitMs } from './job-backoff.js';
import { type PodOutcomes, hasFailed, isIndexed, replacesOnlyFailed } from './job-count.js';
import { indexedDraft, jobDraft, type JobPod } from './job-pod.js';
import { verdictOn } from './job-policies.js';

/** Maximum number of pods created or deleted per reconcile. */
const BURST_MAX = 500;

export interface Sizing {
  readonly create: readonly PodDraft[];
  readonly remove: readonly JobPod[];
  readonly requeueAtMs?: number | undefined;
}

/** Returns the pods to delete because they are still active after the Job's result is known. */
export const remainingActivePods = (pods: readonly JobPod[]): readonly JobPod[] =>
  pods.filter(isActive).slice(0, BURST_MAX);

export function sizingOf(
  seen: JobObservation,
  outcomes: PodOutcomes,
  lastFailures: ReadonlyMap<number, JobPod>,
): Sizing {
  const { owner, pods, nowMs } = seen;
  const active = pods.filter(isActive);
  const wanted = owner.spec.suspend ? 0 : desiredActiveCount(owner, outcomes, active.length);
  const remove = surplusOf(seen, active, wanted).slice(0, BURST_MAX);
  if (remove.length > 0) return { create: [], remove };
  const terminating = replacesOnlyFailed(owner) ? pods.filter((pod) => pod.terminating && !isFinished(pod)) : [];
  const missing = Math.min(wanted - active.length - terminating.length, BURST_MAX);
  if (missing <= 0) return { create: [], remove };
  const overMs = owner.spec.backoffLimitPerIndex === undefined ? backoffUntilMs(seen) : 0;
  if (overMs > nowMs) return { create: [], remove, requeueAtMs: overMs };
  if (isIndexed(owner)) return newIndexes(seen, outcomes, lastFailures, [...active, ...terminating], missing);
  return { create: Array.from({ length: missing }, () => jobDraft(owner)), remove };
}

/** At most the remaining completions. Without `completions`, no pod is created after the first success. */
function desiredActiveCount({ spec }: Job, { succeeded }: PodOutcomes, active: number): number {
  const { parallelism = 1, completions } = spec;
  if (completions === undefined) return succeeded > 0 ? active : parallelism;
  return Math.max(0, Math.min(parallelism, completions - succeeded));
}

/** Returns the pods to delete, starting with those whose index is duplicate or out of range. */
function surplusOf(
  { owner, nowMs }: WorkloadObservation<Job, JobPod>,
  active: readonly JobPod[],
  wanted: number,
): readonly JobPod[] {
  const chosen = (among: readonly JobPod[], count: number) => {
    const uids = new Set(podsToDelete(among, [], count, nowMs).map(({ uid }) => uid));
    return among.filter(({ uid }) => uids.has(uid));
  };
  if (!isIndexed(owner)) return active.length > wanted ? chosen(active, active.length - wanted) : [];
  const { completions = 0 } = owner.spec;
  const surplus = [...Map.groupBy(active, ({ index }) => index)].flatMap(([index, same]) =>
    index < 0 || index >= completions ? same : chosen(same, same.length - 1),
  );
  const left = active.filter((pod) => !surplus.includes(pod));
  return left.length > wanted ? [...surplus, ...chosen(left, left.length - wanted)] : surplus;
}

/** Creates pods for the lowest free indexes. With per-index limits, an index in backoff does not block others. */
function newIndexes(
  { owner, nowMs }: WorkloadObservation<Job, JobPod>,
  { completed, failedIndexes }: PodOutcomes,
  lastFailures: ReadonlyMap<number, JobPod>,
  taken: readonly JobPod[],
  count: number,
): Sizing {
  const { completions = 0, backoffLimitPerIndex } = owner.spec;
  const none = IndexSet.parse('', completions);
  const waiting = [...lastFailures.values()].filter((pod) => indexOverMs(pod) > nowMs);
  const busy = [...taken, ...waiting].flatMap(({ index }) => (index < 0 ? [] : [index]));
  const free = (completed ?? none)
    .and(failedIndexes ?? none)
    .with(busy)
    .missing(completions, count);
  const failureOf = (index: number) => {
    const pod = lastFailures.get(index);
    return { pod, isCounted: pod !== undefined && verdictOn(pod, owner).action !== 'Ignore' };
  };
  const isLimited = backoffLimitPerIndex !== undefined;
  return {
    create: free.map((index) => indexedDraft(owner, index, isLimited ? failureOf(index) : undefined)),
    remove: [],
    requeueAtMs: soonest(waiting.map(indexOverMs)),
  };
}

const indexOverMs = (failed: JobPod): number => failed.finishedMs + waitMs(triesOf(failed) + 1);

/**
 * With per-index limits, returns the last failed pod of each index that will be retried. That pod holds the only record
 * of the index's failure count.
 */
export function lastFailuresOf(
  { owner, pods }: WorkloadObservation<Job, JobPod>,
  outcomes: PodOutcomes,
): ReadonlyMap<number, JobPod> {
  const last = new Map<number, JobPod>();
  const { completions = 0, backoffLimitPerIndex } = owner.spec;
  if (backoffLimitPerIndex === undefined) return last;
  const tried = new Set(pods.filter(isActive).map(({ index }) => index));
  for (const pod of pods) {
    const { index } = pod;
    const isOpen = index >= 0 && index < completions && !tried.has(index);
    if (!isOpen || !pod.isTracked || !hasFailed(pod, owner)) continue;
    if (outcomes.completed?.has(index) || outcomes.failedIndexes?.has(index)) continue;
    const known = last.get(index);
    if (!known || triesOf(pod) >= triesOf(known)) last.set(index, pod);
  }
  return last;
}

const triesOf = ({ failures, ignoredFailures }: JobPod): number => failures + ignoredFailures;
