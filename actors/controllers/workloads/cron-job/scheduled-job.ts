/** Builds the Job for one scheduled time. Its deterministic name ensures that it is created only once. Pure. */
import type { Draft } from '../../../../runtime/writes/resource-client.js';
import { offsetAt } from '../../../../schemas/go/zone-offset.js';
import { controllerRef, type CronJob, type Job } from '../../../../schemas/meta/object.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { workloadsView } from '../workload-view.js';

export const cronJobsView = workloadsView<CronJob>('cronjobs.batch', 'CronJob');

const SCHEDULED = 'batch.kubernetes.io/cronjob-scheduled-timestamp';

const nameAt = ({ metadata }: CronJob, scheduledMs: number): string =>
  `${metadata.name}-${Math.floor(scheduledMs / 60_000)}`;

/** Formats a time in a zone as Go's RFC 3339 does: `2026-03-01T03:00:00+01:00`. */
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

/** Returns the Job's scheduled time, or undefined for a Job created otherwise, as by `kubectl create job --from`. */
export function scheduledMsOf({ metadata }: Job, cronJob: CronJob): number | undefined {
  const scheduledMs = parseTime(metadata.annotations?.[SCHEDULED] ?? '');
  return metadata.name === nameAt(cronJob, scheduledMs) ? scheduledMs : undefined;
}

/** Whether the Job is newer than the status records. If it were deleted now, the CronJob would create it again. */
export const isUnrecorded = (job: Job, cronJob: CronJob): boolean =>
  (scheduledMsOf(job, cronJob) ?? 0) > (parseTime(cronJob.status?.lastScheduleTime ?? '') || 0);
