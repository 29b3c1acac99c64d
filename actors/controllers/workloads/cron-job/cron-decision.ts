/** Decides a CronJob's next actions: https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/. Pure. */
import { parseStoredSchedule } from '../../../../migrations/readers/schemas/kinds/batch/stored-schedule.js';
import { findStoredTimeZoneError } from '../../../../migrations/readers/schemas/kinds/batch/stored-time-zone.js';
import { type Schedule } from '../../../../schemas/kinds/batch/cron-schedule.js';
import type { Job } from '../../../../schemas/meta/object.js';
import { soonest } from '../workload.js';
import { surplusOf } from './cron-history.js';
import { type CronEvent, type CronPlan, type CronObservation, normal, warning } from './cron-plan.js';
import { type CronTally, tallyCronJob, cronStatus } from './cron-status.js';
import { dueTime } from './due-time.js';
import { scheduledJob } from './scheduled-job.js';

/** How often a due run checks whether its site has returned. */
const SITE_CHECK_MS = 15_000;

/** The part of the plan that depends on the schedule. */
interface Turn extends Pick<CronPlan, 'create' | 'requeueAtMs'> {
  readonly events?: readonly CronEvent[];
  readonly replaced?: readonly Job[];
}

export function decideCronJob(seen: CronObservation): CronPlan {
  const { cronJob, jobs } = seen;
  const tally = tallyCronJob(seen);
  // Record a new run in the status before its Job can be deleted. The Job is the only other evidence of the run.
  if (cronJob.metadata.deletionTimestamp !== undefined || tally.hasNewRun)
    return { events: tally.events, remove: [], status: cronStatus(tally, []) };
  const { events = [], replaced = [], ...turn } = turnOf(seen, tally);
  const remove = [...surplusOf(cronJob, jobs, seen.nowMs), ...replaced];
  return { ...turn, events: [...tally.events, ...events], remove, status: cronStatus(tally, remove) };
}

/** Starts nothing if the CronJob is suspended or has an invalid schedule or time zone. */
function turnOf(seen: CronObservation, tally: CronTally): Turn {
  const { schedule: text, timeZone, suspend } = seen.cronJob.spec;
  const zoneProblem = timeZone === undefined ? undefined : findStoredTimeZoneError(timeZone);
  if (zoneProblem !== undefined) {
    const message = `invalid timeZone: ${JSON.stringify(timeZone)}: ${zoneProblem}`;
    return { events: [warning('UnknownTimeZone', message, text)] };
  }
  if (suspend) return {};
  const schedule = parseStoredSchedule(text);
  if (typeof schedule !== 'string') return dueTurn(seen, tally, schedule);
  const message = `unparseable schedule: ${JSON.stringify(text)} : ${schedule}`;
  return { events: [warning('UnparseableSchedule', message, text)] };
}

function dueTurn(seen: CronObservation, tally: CronTally, schedule: Schedule): Turn {
  const { schedule: text, startingDeadlineSeconds: seconds } = seen.cronJob.spec;
  const { dueMs, nextMs: requeueAtMs, events } = dueTime(seen, tally.lastMs, schedule);
  if (dueMs === undefined) {
    const message = `invalid schedule: ${text} : no matching time within five years`;
    return requeueAtMs === undefined ? { events: [warning('InvalidSchedule', message, text)] } : { requeueAtMs };
  }
  const deadlineMs = seconds === undefined ? undefined : dueMs + seconds * 1_000;
  if (deadlineMs !== undefined && deadlineMs < seen.nowMs) {
    const time = new Date(dueMs).toUTCString().replace('GMT', '+0000');
    return {
      requeueAtMs,
      events: [warning('MissSchedule', `Missed scheduled time to start a job: ${time}`, `${dueMs}`)],
    };
  }
  const turn = runAt(seen, tally, dueMs);
  const missedAtMs = deadlineMs === undefined ? undefined : deadlineMs + 1;
  return { ...turn, events: turn.events ?? events, requeueAtMs: soonest([requeueAtMs, missedAtMs, turn.requeueAtMs]) };
}

function runAt({ cronJob, jobs, offlineSite, nowMs }: CronObservation, { active }: CronTally, dueMs: number): Turn {
  const { concurrencyPolicy } = cronJob.spec;
  const create = scheduledJob(cronJob, dueMs);
  // Job names have minute resolution, so `@every 10s` creates at most one Job per minute.
  if (jobs.some(({ metadata }) => metadata.name === create.metadata.name)) return { events: [] };
  // The Jobs would pile up, and all run at once when the site returns.
  if (offlineSite !== undefined) {
    const message = `Not starting job because site ${offlineSite} is offline; only the latest missed run will start`;
    return { events: [normal('SiteOffline', message, offlineSite)], requeueAtMs: nowMs + SITE_CHECK_MS };
  }
  if (concurrencyPolicy === 'Forbid' && active.length > 0) {
    const message = 'Not starting job because prior execution is running and concurrency policy is Forbid';
    return { events: [normal('JobAlreadyActive', message, `${dueMs}`)] };
  }
  if (concurrencyPolicy !== 'Replace') return { create };
  const uids = new Set(active.map(({ uid }) => uid));
  return { create, replaced: jobs.filter(({ metadata }) => uids.has(metadata.uid)) };
}
