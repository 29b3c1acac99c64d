/** The status of an original Job or CronJob, from those of its copies. Pure. */
import type { Job, KubeObject } from '../../../../schemas/meta/object.js';
import { finishOf } from '../../../../actors/controllers/workloads/job/job-finish.js';

type JobStatus = NonNullable<Job['status']>;

const sortedTimes = (times: readonly unknown[]): string[] => times.filter((time) => typeof time === 'string').sort();

export function cronJobStatusOf(cronJob: KubeObject, copies: readonly Readonly<Record<string, unknown>>[]): object {
  const latest = (field: string) => sortedTimes([cronJob['status'] ?? {}, ...copies].map((one) => one[field])).at(-1);
  return { lastScheduleTime: latest('lastScheduleTime'), lastSuccessfulTime: latest('lastSuccessfulTime') };
}

/**
 * `copies` has one status for each online site. The Job finishes when they all have, and fails if one has failed. That
 * result is final, although sites that were offline still run their copies.
 */
export function jobStatusOf(job: Job, copies: readonly JobStatus[]): JobStatus {
  const before = job.status ?? {};
  if (finishOf(job)) return before;
  const sum = (field: 'active' | 'ready' | 'succeeded' | 'failed') =>
    copies.reduce((total, one) => total + (one[field] ?? 0), 0);
  const counts = {
    startTime: before.startTime ?? sortedTimes(copies.map(({ startTime }) => startTime))[0],
    succeeded: Math.max(before.succeeded ?? 0, sum('succeeded')),
    failed: Math.max(before.failed ?? 0, sum('failed')),
  };
  const finishes = copies.map((status) => ({ status, finish: finishOf({ ...job, status }) }));
  if (copies.length === 0 || finishes.some(({ finish }) => !finish))
    return { ...counts, active: sum('active'), ready: sum('ready') };
  finishes.sort((a, b) => b.finish!.atMs - a.finish!.atMs);
  const { status } = finishes.find(({ finish }) => finish!.condition === 'Failed') ?? finishes[0]!;
  return { ...counts, conditions: status.conditions, completionTime: status.completionTime };
}
