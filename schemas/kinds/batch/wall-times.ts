/**
 * The wall-clock times that five cron fields match, assuming that every day has 24 hours. Times are represented as if
 * they were UTC.
 */
import { type CronField, parseCronFields } from './cron-fields.js';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

export class WallTimes {
  readonly #minutes: readonly number[];
  readonly #hours: readonly number[];
  readonly #days: CronField;
  readonly #months: readonly number[];
  readonly #weekdays: CronField;

  /** Throws ScheduleError. */
  constructor(text: string) {
    const [minutes, hours, days, months, weekdays] = parseCronFields(text) as [
      CronField,
      CronField,
      CronField,
      CronField,
      CronField,
    ];
    [this.#minutes, this.#hours, this.#months] = [minutes.values, hours.values, months.values];
    [this.#days, this.#weekdays] = [days, weekdays];
  }

  /** Returns the first match after `afterMs`, or undefined if there is none by the end of `untilYear`. */
  next(afterMs: number, untilYear: number): number | undefined {
    const fromMs = Math.floor(afterMs / MINUTE_MS) * MINUTE_MS + MINUTE_MS;
    for (let dayMs = Math.floor(fromMs / DAY_MS) * DAY_MS; ;) {
      const day = new Date(dayMs);
      const [year, month] = [day.getUTCFullYear(), day.getUTCMonth()];
      if (year > untilYear) return undefined;
      if (!this.#months.includes(month + 1)) {
        dayMs = Date.UTC(year, month + 1);
        continue;
      }
      const minute = this.#hasDay(day) ? this.#minuteFrom((fromMs - dayMs) / MINUTE_MS) : undefined;
      if (minute !== undefined) return dayMs + minute * MINUTE_MS;
      dayMs += DAY_MS;
    }
  }

  /** If both day of month and day of week are restricted, matching either is enough. */
  #hasDay(day: Date): boolean {
    const isDay = this.#days.values.includes(day.getUTCDate());
    const isWeekday = this.#weekdays.values.includes(day.getUTCDay());
    return this.#days.hasStar || this.#weekdays.hasStar ? isDay && isWeekday : isDay || isWeekday;
  }

  /** Returns the first matching minute of a day at or after minute `from`. */
  #minuteFrom(from: number): number | undefined {
    for (const hour of this.#hours) {
      const minute = this.#minutes.find((candidate) => hour * 60 + candidate >= from);
      if (minute !== undefined) return hour * 60 + minute;
    }
    return undefined;
  }
}
