/**
 * Selects the finished Jobs beyond a CronJob's history limits, oldest first. Successes and failures are counted
 * separately. Pure.
 */
import type { CronJob, Job } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { finishOf, type JobFinish } from '../job/job-finish.js';
import { plausibleTime } from './wrong-clock.js';

export function surplusOf({ spec }: CronJob, jobs: readonly Job[], nowMs: number): readonly Job[] {
  const startMs = ({ status }: Job): number => {
    const timeMs = parseTime(status?.startTime ?? '');
    return timeMs ? (plausibleTime(timeMs, nowMs) ?? 0) : Number.POSITIVE_INFINITY;
  };
  const surplus = (condition: JobFinish['condition'], limit = Number.POSITIVE_INFINITY) => {
    const finished = jobs.filter(
      (job) => job.metadata.deletionTimestamp === undefined && finishOf(job)?.condition === condition,
    );
    const oldestFirst = finished.sort(
      (a, b) => startMs(a) - startMs(b) || (a.metadata.name < b.metadata.name ? -1 : 1),
    );
    return oldestFirst.slice(0, Math.max(0, finished.length - limit));
  };
  return [...surplus('Complete', spec.successfulJobsHistoryLimit), ...surplus('Failed', spec.failedJobsHistoryLimit)];
}
