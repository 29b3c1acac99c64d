/** The Job of one scheduled time. Its name is the lock by which it is made only once. Pure. */
import type { Draft } from '../../../../runtime/admission/resource-client.js';
import { offsetAt } from '../../../../schemas/go/zone-offset.js';
import { controllerRef, type CronJob, type Job } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { workloadsView } from '../workload-view.js';

export const cronJobsView = workloadsView<CronJob>('cronjobs.batch', 'CronJob');

const SCHEDULED = 'batch.kubernetes.io/cronjob-scheduled-timestamp';

const nameAt = ({ metadata }: CronJob, scheduledMs: number): string =>
  `${metadata.name}-${Math.floor(scheduledMs / 60_000)}`;

/** As Go writes RFC 3339 in a zone: `2026-03-01T03:00:00+01:00`. */
function timeIn(zone: string | undefined, atMs: number): string {
  const offsetMinutes = Math.round(offsetAt(atMs, zone) / 60_000);
  const wall = new Date(atMs + offsetMinutes * 60_000).toISOString().slice(0, 19);
  if (offsetMinutes === 0) return `${wall}Z`;
  const two = (number: number) => String(number).padStart(2, '0');
  const size = Math.abs(offsetMinutes);
  return `${wall}${offsetMinutes < 0 ? '-' : '+'}${two(Math.floor(size / 60))}:${two(size % 60)}`;
}

export function scheduledJob(cronJob: CronJob, scheduledMs: number): Draft {
  const { jobTemplate, timeZone } = cronJob.spec;
  const { labels, annotations } = jobTemplate.metadata ?? {};
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name: nameAt(cronJob, scheduledMs),
      namespace: cronJob.metadata.namespace,
      ...(labels && { labels }),
      annotations: { ...annotations, [SCHEDULED]: timeIn(timeZone, scheduledMs) },
      ownerReferences: [controllerRef(cronJob)],
    },
    spec: jobTemplate.spec,
  };
}

/** The time that a Job was made for; undefined for those that others made, by `kubectl create job --from` for one. */
export function scheduledMsOf({ metadata }: Job, cronJob: CronJob): number | undefined {
  const scheduledMs = parseTime(metadata.annotations?.[SCHEDULED] ?? '');
  return metadata.name === nameAt(cronJob, scheduledMs) ? scheduledMs : undefined;
}

/** Made after what the status tells: should it go now, the CronJob would make it once more. */
export const isUnnoted = (job: Job, cronJob: CronJob): boolean =>
  (scheduledMsOf(job, cronJob) ?? 0) > (parseTime(cronJob.status?.lastScheduleTime ?? '') || 0);
