/** Determines which scheduled time of a CronJob is due. Pure. */
import { scheduledSinceOf } from '../../../../schemas/kinds/batch/scheduled-since.js';
import type { Schedule } from '../../../../schemas/kinds/batch/cron-schedule.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import { type CronEvent, type CronObservation, normal, warning } from './cron-plan.js';

export interface DueTime {
  /** If several times were missed, only the latest one runs. */
  readonly dueMs: number | undefined;
  readonly nextMs: number | undefined;
  /** Events about clock changes or too many missed times. */
  readonly events: readonly CronEvent[];
}

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const MISSED_MAX = 100;

export function dueTime(seen: CronObservation, lastMs: number | undefined, schedule: Schedule): DueTime {
  const { timeZone } = seen.cronJob.spec;
  const fromMs = countedFromMs(seen, lastMs);
  const dueMs = schedule.latest(fromMs, seen.nowMs, timeZone);
  const nextMs = schedule.next(dueMs ?? fromMs, timeZone);
  if (dueMs === undefined) return { dueMs, nextMs, events: [] };
  const firstMs = schedule.next(fromMs, timeZone) ?? dueMs;
  const isSeldom = (nextMs ?? Number.POSITIVE_INFINITY) - dueMs > HOUR_MS;
  const change = firstMs === dueMs && isSeldom ? schedule.clockChange(fromMs, timeZone) : undefined;
  const isMuch = dueMs - firstMs >= MISSED_MAX * ((schedule.next(firstMs, timeZone) ?? dueMs) - firstMs);
  const events = [
    ...(change ? [normal('ClocksChanged', `${CHANGES[change]} in ${timeZone}`, `${dueMs}`)] : []),
    ...(isMuch && firstMs !== dueMs ? [warning('TooManyMissedTimes', TOO_MANY, `${dueMs}`)] : []),
  ];
  return { dueMs, nextMs, events };
}

const CHANGES = {
  skipped: 'An earlier scheduled time was skipped because the clocks went forward',
  repeated: 'The same scheduled time occurs twice because the clocks went back',
};
const TOO_MANY = 'too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew';

/** Returns the time after which runs are due. A changed schedule applies only from the time of the change. */
function countedFromMs({ cronJob, firstStartMs, nowMs }: CronObservation, lastMs: number | undefined): number {
  const { creationTimestamp } = cronJob.metadata;
  const sinceMs = parseTime(scheduledSinceOf(cronJob.metadata) ?? '') || 0;
  // A time in the future was recorded while the clock was ahead: only a run that is due just now is started.
  const past = (timeMs: number) => (timeMs > nowMs + MINUTE_MS ? nowMs - MINUTE_MS : timeMs);
  return Math.max(lastMs ?? past(parseTime(creationTimestamp)), past(sinceMs), past(firstStartMs));
}
