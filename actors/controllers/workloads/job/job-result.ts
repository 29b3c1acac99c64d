/** Determines whether and why a Job finishes. The first reason that applies wins, in Kubernetes' order. Pure. */
import type { Job } from '../../../../schemas/meta/object.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { isActive } from '../../pod-view.js';
import type { WorkloadObservation } from '../workload.js';
import { type PodOutcomes, hasFailed } from './job-count.js';
import type { JobPod } from './job-pod.js';
import { enoughSuccesses, verdictOn } from './job-policies.js';

export interface JobResult {
  readonly isSuccess: boolean;
  readonly reason: string;
  readonly message: string;
}

const failure = (reason: string, message: string): JobResult => ({ isSuccess: false, reason, message });
const success = (reason: string, message: string): JobResult => ({ isSuccess: true, reason, message });

export function decideJobResult(seen: WorkloadObservation<Job, JobPod>, outcomes: PodOutcomes): JobResult | undefined {
  return failureOf(seen, outcomes) ?? successOf(seen, outcomes);
}

/** Returns the result already recorded in the status. Later observations do not change it. */
export function recordedJobResult({ status }: Job): JobResult | undefined {
  for (const [type, result] of [
    ['SuccessCriteriaMet', success],
    ['FailureTarget', failure],
  ] as const) {
    const existing = conditionOf(status?.conditions, type);
    if (existing?.status === 'True') return result(existing.reason ?? '', existing.message ?? '');
  }
  return undefined;
}

function failureOf(seen: WorkloadObservation<Job, JobPod>, outcomes: PodOutcomes): JobResult | undefined {
  const { owner, pods, nowMs } = seen;
  for (const pod of pods) {
    const { message } = hasFailed(pod, owner) ? verdictOn(pod, owner) : {};
    if (message !== undefined) return failure('PodFailurePolicy', message);
  }
  if (outcomes.failed > (owner.spec.backoffLimit ?? 6) || restartsTooOften(seen))
    return failure('BackoffLimitExceeded', 'Job has reached the specified backoff limit');
  if ((deadlineMs(owner, nowMs) ?? Number.POSITIVE_INFINITY) <= nowMs)
    return failure('DeadlineExceeded', 'Job was active longer than specified deadline');
  return failureOfIndexes(owner, outcomes);
}

/** With `restartPolicy: OnFailure` pods do not fail, so container restarts count against the backoff limit. */
function restartsTooOften({ owner: { spec }, pods }: WorkloadObservation<Job, JobPod>): boolean {
  if (spec.template.spec?.restartPolicy !== 'OnFailure') return false;
  const live = pods.filter(({ phase }) => phase === 'Running' || phase === 'Pending');
  const restarts = live.reduce((count, { allRestarts }) => count + allRestarts, 0);
  return restarts >= Math.max(1, spec.backoffLimit ?? 6);
}

/** Returns undefined if the Job has no deadline or is suspended. */
export function deadlineMs({ spec, status }: Job, nowMs: number): number | undefined {
  if (spec.activeDeadlineSeconds === undefined || spec.suspend) return undefined;
  return (parseTime(status?.startTime ?? '') || nowMs) + spec.activeDeadlineSeconds * 1000;
}

function failureOfIndexes({ spec }: Job, { failedIndexes, completed }: PodOutcomes): JobResult | undefined {
  const count = failedIndexes?.size ?? 0;
  if (count > (spec.maxFailedIndexes ?? Number.POSITIVE_INFINITY))
    return failure('MaxFailedIndexesExceeded', 'Job has exceeded the specified maximal number of failed indexes');
  if (count > 0 && count + (completed?.size ?? 0) >= (spec.completions ?? 0))
    return failure('FailedIndexes', 'Job has failed indexes');
  return undefined;
}

function successOf(
  { owner, pods }: WorkloadObservation<Job, JobPod>,
  { succeeded, completed }: PodOutcomes,
): JobResult | undefined {
  const rule = completed && enoughSuccesses(owner, completed);
  if (rule !== undefined) return success('SuccessPolicy', rule);
  // Without `completions`, one success is enough, and the other pods are expected to exit by themselves.
  const { completions = 1 } = owner.spec;
  if (succeeded < completions || pods.some(isActive)) return undefined;
  return success('CompletionsReached', 'Reached expected number of succeeded pods');
}
