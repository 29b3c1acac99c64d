/** Computes a Job's status. Pure. */
import { conditionOf, setCondition } from '../../../../schemas/meta/conditions.js';
import type { Job } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { isActive, isFinished } from '../../pod-view.js';
import { countIfNonZero } from '../replica-status.js';
import type { WorkloadObservation } from '../workload.js';
import type { JobTally, PodOutcomes } from './job-count.js';
import type { JobResult } from './job-result.js';
import type { JobPod } from './job-pod.js';

type Status = NonNullable<Job['status']>;
type Conditions = readonly NonNullable<Status['conditions']>[number][];

export interface Outlook {
  readonly outcomes: PodOutcomes;
  readonly result: JobResult | undefined;
  /** All pods have finished and been counted. */
  readonly isSettled: boolean;
}

export function jobStatus(
  seen: WorkloadObservation<Job, JobPod>,
  { outcomes, result, isSettled }: Outlook,
  tally: JobTally,
): Status {
  const { owner, pods, nowMs } = seen;
  const active = pods.filter(isActive);
  const now = formatTime(nowMs);
  const conditions = result ? withResult(owner, result, isSettled, now) : withSuspension(owner, now);
  const startTime = startOf(owner, result !== undefined, now);
  return {
    ...(startTime && { startTime }),
    ...countIfNonZero('active', active.length),
    ready: active.filter(({ ready }) => ready).length,
    terminating: pods.filter((pod) => pod.terminating && !isFinished(pod)).length,
    ...countIfNonZero('succeeded', outcomes.completed?.size ?? tally.succeeded),
    ...countIfNonZero('failed', tally.failed),
    uncountedTerminatedPods: uncountedOf(tally),
    ...(outcomes.completed && outcomes.completed.size > 0 && { completedIndexes: outcomes.completed.text }),
    ...(outcomes.failedIndexes && { failedIndexes: outcomes.failedIndexes.text }),
    ...(conditions.length > 0 && { conditions: [...conditions] }),
    // Never before the start time, even if the clock was set back.
    ...(result?.isSuccess && isSettled && { completionTime: startTime && startTime > now ? startTime : now }),
  };
}

function uncountedOf({ uncounted: { succeeded, failed } }: JobTally): Status['uncountedTerminatedPods'] {
  return {
    ...(succeeded.length > 0 && { succeeded: [...succeeded] }),
    ...(failed.length > 0 && { failed: [...failed] }),
  };
}

/** Resuming a Job resets its start time, and so its deadline. A finishing Job always has a start time. */
function startOf({ spec, status }: Job, isTerminating: boolean, now: string): string | undefined {
  if (spec.suspend && !isTerminating) return undefined;
  return isSuspended(status) && !isTerminating ? now : (status?.startTime ?? now);
}

export const isSuspended = (status: Job['status']): boolean =>
  conditionOf(status?.conditions, 'Suspended')?.status === 'True';

/** A Job that was never suspended has no such condition. */
function withSuspension({ spec, status }: Job, now: string): Conditions {
  const { conditions = [] } = status ?? {};
  if ((spec.suspend ?? false) === isSuspended(status)) return conditions;
  const [conditionStatus, reason, message] = spec.suspend
    ? (['True', 'JobSuspended', 'Job suspended'] as const)
    : (['False', 'JobResumed', 'Job resumed'] as const);
  return setCondition(
    conditions,
    { type: 'Suspended', status: conditionStatus, reason, message, lastProbeTime: now },
    now,
  );
}

/** Sets the interim condition first, and the terminal condition once all pods are counted. */
function withResult({ status }: Job, result: JobResult, isSettled: boolean, now: string): Conditions {
  const { isSuccess, reason, message } = result;
  const types = isSuccess ? ['SuccessCriteriaMet', 'Complete'] : ['FailureTarget', 'Failed'];
  let conditions: Conditions = status?.conditions ?? [];
  for (const type of isSettled ? types : types.slice(0, 1)) {
    if (conditionOf(conditions, type)?.status === 'True') continue;
    conditions = setCondition(conditions, { type, status: 'True', reason, message, lastProbeTime: now }, now);
  }
  return conditions;
}
