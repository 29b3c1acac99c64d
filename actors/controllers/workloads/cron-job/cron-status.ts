/** Computes a CronJob's status, and the events for Jobs that finished, went missing or are unexpected. Pure. */
import type { CronJob, Job } from '../../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../../schemas/meta/time.js';
import { finishOf } from '../job/job-finish.js';
import { type CronEvent, type CronObservation, normal, warning } from './cron-plan.js';
import { scheduledMsOf } from './scheduled-job.js';
import { plausibleTime } from './wrong-clock.js';

type Status = NonNullable<CronJob['status']>;
type Active = NonNullable<Status['active']>;

export interface CronTally {
  readonly active: Active;
  /** Whether a Job was created that the status does not record yet. */
  readonly hasNewRun: boolean;
  /** The latest scheduled time for which a Job was created. */
  readonly lastMs: number | undefined;
  readonly lastSuccessMs: number | undefined;
  readonly events: readonly CronEvent[];
}

/**
 * Counts the Jobs in `status.active` and those created since. A controller that crashed before its status write leaves
 * no other record of them.
 */
export function tallyCronJob({ cronJob, jobs, missing, nowMs }: CronObservation): CronTally {
  const { active: before = [], lastScheduleTime, lastSuccessfulTime } = cronJob.status ?? {};
  const plausible = (timeMs: number | undefined) => plausibleTime(timeMs, nowMs);
  const knownMs = plausible(timeOf(lastScheduleTime));
  const made = jobs.filter((job) => (plausible(scheduledMsOf(job, cronJob)) ?? 0) > (knownMs ?? 0));
  const own = new Set([...before, ...made.map(({ metadata }) => metadata)].map(({ uid }) => uid));
  const ended = new Set(jobs.filter(finishOf).map(({ metadata }) => metadata.uid));
  const isActive = ({ uid = '' }: Active[number]) => !ended.has(uid) && !missing.has(uid);
  return {
    active: [...before, ...made.map(referenceTo)].filter(isActive),
    hasNewRun: made.length > 0,
    lastMs: newestOf([knownMs, ...made.map((job) => scheduledMsOf(job, cronJob))]),
    lastSuccessMs: newestOf([timeOf(lastSuccessfulTime), ...jobs.map(successMs)].map(plausible)),
    events: [
      ...jobs.flatMap((job) => eventOf(job, own.has(job.metadata.uid))),
      ...before
        .filter(({ uid = '' }) => missing.has(uid))
        .map(({ name, uid = '' }) => normal('MissingJob', `Active job went missing: ${name}`, uid)),
    ],
  };
}

const timeOf = (text: string | undefined): number | undefined => parseTime(text ?? '') || undefined;

function newestOf(timesMs: readonly (number | undefined)[]): number | undefined {
  const known = timesMs.filter((ms) => ms !== undefined);
  return known.length > 0 ? Math.max(...known) : undefined;
}

const successMs = (job: Job): number | undefined =>
  finishOf(job)?.condition === 'Complete' ? timeOf(job.status?.completionTime) : undefined;

function referenceTo({ apiVersion, kind, metadata }: Job): Active[number] {
  const { name, namespace, uid, resourceVersion } = metadata;
  return { apiVersion, kind, name, ...(namespace && { namespace }), uid, resourceVersion };
}

function eventOf(job: Job, isOwn: boolean): CronEvent[] {
  const { name, uid, deletionTimestamp } = job.metadata;
  const finish = finishOf(job);
  if (finish && isOwn)
    return [normal('SawCompletedJob', `Saw completed job: ${name}, condition: ${finish.condition}`, uid)];
  if (finish || isOwn || deletionTimestamp !== undefined) return [];
  return [warning('UnexpectedJob', `Saw a job that the controller did not create or forgot: ${name}`, uid)];
}

/** `removed` are the Jobs that this reconcile deletes. */
export function cronStatus({ active, lastMs, lastSuccessMs }: CronTally, removed: readonly Job[]): Status {
  const gone = new Set(removed.map(({ metadata }) => metadata.uid));
  const left = active.filter(({ uid = '' }) => !gone.has(uid));
  return {
    ...(left.length > 0 && { active: left }),
    ...(lastMs !== undefined && { lastScheduleTime: formatTime(lastMs) }),
    ...(lastSuccessMs !== undefined && { lastSuccessfulTime: formatTime(lastSuccessMs) }),
  };
}
