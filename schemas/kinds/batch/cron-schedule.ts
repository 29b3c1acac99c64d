/**
 * When a CronJob runs: five fields of cron, or a word such as `@daily` or `@every 1h30m`. One parser tells what is wrong with a schedule and when it is due, so both
 * always agree.
 */
import { parseDurationNanos } from '../../go/duration.js';
import { firstOffsetChange, offsetAt } from '../../go/zone-offset.js';
import { ScheduleError } from './cron-fields.js';
import { WallTimes } from './wall-times.js';

/** Times are milliseconds since 1970; `zone` is the name of a time zone, UTC where absent. */
export interface Schedule {
  /** The first time after `afterMs`; undefined if there is none within five years. */
  next(afterMs: number, zone?: string): number | undefined;
  /** The newest time after `afterMs` and up to `untilMs`, however many lie between. */
  latest(afterMs: number, untilMs: number, zone?: string): number | undefined;
  /** What a change of the clocks did to the time after `afterMs`. */
  clockChange(afterMs: number, zone?: string): ClockChange | undefined;
}

/** skipped: there is no such time on that day. repeated: the clocks show it a second time. */
export type ClockChange = 'skipped' | 'repeated';

const WORDS: Readonly<Record<string, string>> = {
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

/** Times of a clock on the wall. What a change of the clocks leaves out isn't made up for, and what it repeats is due twice. */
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
    // Nothing is due after `endMs`. Halving what is left finds the newest of a million missed times in twenty steps.
    for (let endMs = untilMs; endMs - newest >= MINUTE_MS; ) {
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

/** Always the same time apart, counted from the last one. */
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
  if (Object.hasOwn(WORDS, text)) return new WallSchedule(WORDS[text]!);
  if (!text.startsWith(EVERY)) throw new ScheduleError(`unrecognized descriptor: ${text}`);
  const nanos = parseDurationNanos(text.slice(EVERY.length));
  if (typeof nanos === 'string') throw new ScheduleError(`failed to parse duration ${text}: ${nanos}`);
  return new DelaySchedule(Math.max(1, Number(nanos / 1_000_000_000n)) * 1_000);
}

/** The schedule, or what is wrong with it in Kubernetes' words. A zone in front of it is passed over. */
export function scheduleOf(text: string): Schedule | string {
  try {
    return parse(text.replace(/^(CRON_)?TZ=\S* +/, ''));
  } catch (error) {
    if (error instanceof ScheduleError) return error.message;
    throw error;
  }
}

/** The same for a stored CronJob. Earlier versions took U+FEFF for white space, and those CronJobs keep running. */
export const storedScheduleOf = (text: string): Schedule | string => scheduleOf(text.replaceAll('\ufeff', ' '));

/** What is wrong with a schedule; undefined for a good one. */
export function whyNoSchedule(text: string): string | undefined {
  const schedule = scheduleOf(text);
  return typeof schedule === 'string' ? schedule : undefined;
}
