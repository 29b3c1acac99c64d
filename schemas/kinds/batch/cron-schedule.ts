/**
 * CronJob schedules: five cron fields, or a descriptor such as `@daily` or `@every 1h30m`. Validation and scheduling
 * use the same parser, so they always agree.
 */
import { parseDurationNanos } from '../../go/duration.js';
import { firstOffsetChange, offsetAt } from '../../go/zone-offset.js';
import { ScheduleError } from './cron-fields.js';
import { WallTimes } from './wall-times.js';

/** Times are milliseconds since the epoch. `zone` is a time zone name and defaults to UTC. */
export interface Schedule {
  /** Returns the first scheduled time after `afterMs`, or undefined if there is none within five years. */
  next(afterMs: number, zone?: string): number | undefined;
  /** Returns the latest scheduled time after `afterMs` and up to `untilMs`, however many times lie in between. */
  latest(afterMs: number, untilMs: number, zone?: string): number | undefined;
  /** Returns how a UTC offset change, such as daylight saving time, affects the next run after `afterMs`. */
  clockChange(afterMs: number, zone?: string): ClockChange | undefined;
}

/** `skipped`: the scheduled time does not exist on that day. `repeated`: it occurs twice. */
export type ClockChange = 'skipped' | 'repeated';

const DESCRIPTORS: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};
const EVERY = '@every ';
const MINUTE_MS = 60_000;
const YEARS_MAX = 5;

/**
 * A schedule in wall-clock time. A time that an offset change skips is not made up for, and a time that it repeats is
 * due twice.
 */
class WallSchedule implements Schedule {
  readonly #times: WallTimes;

  constructor(text: string) {
    this.#times = new WallTimes(text);
  }

  next(afterMs: number, zone?: string): number | undefined {
    let [fromMs, offsetMs] = [afterMs, offsetAt(afterMs, zone)];
    const untilYear = new Date(fromMs + offsetMs + 1_000).getUTCFullYear() + YEARS_MAX;
    let wallMs = this.#times.next(fromMs + offsetMs, untilYear);
    while (wallMs !== undefined) {
      const changeMs = firstOffsetChange(fromMs, wallMs - offsetMs, zone);
      if (changeMs === undefined) return wallMs - offsetMs;
      [fromMs, offsetMs] = [changeMs, offsetAt(changeMs, zone)];
      wallMs = this.#times.next(fromMs + offsetMs - 1, untilYear);
    }
    return undefined;
  }

  latest(afterMs: number, untilMs: number, zone?: string): number | undefined {
    let newest = this.next(afterMs, zone);
    if (newest === undefined || newest > untilMs) return undefined;
    // Binary search, in which nothing is due after `endMs`. It finds the latest of a million missed times in twenty
    // steps.
    for (let endMs = untilMs; endMs - newest >= MINUTE_MS;) {
      const middleMs: number = Math.floor((newest + endMs) / 2);
      const dueMs = this.next(middleMs, zone);
      if (dueMs !== undefined && dueMs <= untilMs) newest = dueMs;
      else endMs = middleMs;
    }
    return newest;
  }

  clockChange(afterMs: number, zone?: string): ClockChange | undefined {
    const dueMs = this.next(afterMs, zone);
    if (dueMs === undefined) return undefined;
    const [before, after] = [afterMs + offsetAt(afterMs, zone), dueMs + offsetAt(dueMs, zone)];
    if (after <= before) return 'repeated';
    const expected = this.#times.next(before, new Date(after).getUTCFullYear());
    return expected !== undefined && expected < after ? 'skipped' : undefined;
  }
}

/** An `@every` schedule: a fixed interval, counted from the previous run. */
class DelaySchedule implements Schedule {
  constructor(private readonly delayMs: number) {}

  next(afterMs: number): number {
    return afterMs - (afterMs % 1_000) + this.delayMs;
  }

  latest(afterMs: number, untilMs: number): number | undefined {
    const firstMs = this.next(afterMs);
    return firstMs > untilMs ? undefined : untilMs - ((untilMs - firstMs) % this.delayMs);
  }

  clockChange(): undefined {
    return undefined;
  }
}

/** Throws ScheduleError. */
function parse(text: string): Schedule {
  if (!text.startsWith('@')) return new WallSchedule(text);
  if (Object.hasOwn(DESCRIPTORS, text)) return new WallSchedule(DESCRIPTORS[text]!);
  if (!text.startsWith(EVERY)) throw new ScheduleError(`unrecognized descriptor: ${text}`);
  const nanos = parseDurationNanos(text.slice(EVERY.length));
  if (typeof nanos === 'string') throw new ScheduleError(`failed to parse duration ${text}: ${nanos}`);
  return new DelaySchedule(Math.max(1, Number(nanos / 1_000_000_000n)) * 1_000);
}

/** Returns the schedule, or Kubernetes' error message. A leading time zone is ignored. */
export function parseSchedule(text: string): Schedule | string {
  try {
    return parse(text.replace(/^(CRON_)?TZ=\S* +/, ''));
  } catch (error) {
    if (error instanceof ScheduleError) return error.message;
    throw error;
  }
}

/** Returns the error message for an invalid schedule, or undefined for a valid one. */
export function findScheduleError(text: string): string | undefined {
  const schedule = parseSchedule(text);
  return typeof schedule === 'string' ? schedule : undefined;
}
