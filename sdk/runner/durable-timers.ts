/**
 * The timers of one run. An object stores when each timer was started, not when it is due, so that a changed duration
 * takes effect.
 */
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { parseTime } from '../../schemas/meta/time.js';
import type { Duration } from '../definitions/context.js';
import { millisecondsOf } from '../manifests/field-checks.js';

export type StoredTimers = Readonly<Record<string, string>>;

const PERIOD_MS_MIN = 1_000;

export class DurableTimers {
  /** The time until the next timer is due. */
  nextMs = Number.POSITIVE_INFINITY;
  readonly #stored: ReadonlyMap<string, string>;
  readonly #used = new Map<string, string>();
  readonly #started = new Map<string, string>();

  /** Ignores what is malformed in `stored`, which users can edit. */
  constructor(
    stored: unknown,
    private readonly nowMs: number,
  ) {
    const isTime = (entry: [string, unknown]): entry is [string, string] =>
      typeof entry[1] === 'string' && Number.isFinite(parseTime(entry[1]));
    this.#stored = new Map(Object.entries(isJsonObject(stored) ? stored : {}).filter(isTime));
  }

  readonly timer = (name: string, after: Duration): boolean => {
    const afterMs = millisecondsOf(after, `the timer ${name}`);
    const start = this.#stored.get(name) ?? this.#now();
    this.#used.set(name, start);
    this.#started.set(name, start);
    return this.#isDue(parseTime(start) + afterMs);
  };

  readonly every = (name: string, period: Duration): boolean => {
    const periodMs = Math.max(PERIOD_MS_MIN, millisecondsOf(period, `the timer ${name}`));
    const last = this.#stored.get(name);
    const isDue = last === undefined || this.#isDue(parseTime(last) + periodMs);
    this.#used.set(name, isDue ? this.#now() : last);
    if (isDue) this.#isDue(this.nowMs + periodMs);
    return isDue;
  };

  /** What to store after a run that succeeded. */
  afterSuccess(): StoredTimers | undefined {
    return recordOf(this.#used);
  }

  /** A run that failed starts timers, but neither resets one nor completes a period. */
  afterFailure(): StoredTimers | undefined {
    return recordOf(new Map([...this.#stored, ...this.#started]));
  }

  #now(): string {
    return new Date(this.nowMs).toISOString();
  }

  #isDue(atMs: number): boolean {
    if (atMs > this.nowMs) this.nextMs = Math.min(this.nextMs, atMs - this.nowMs);
    return atMs <= this.nowMs;
  }
}

const recordOf = (timers: ReadonlyMap<string, string>) => (timers.size > 0 ? Object.fromEntries(timers) : undefined);
