/**
 * Records what access rules would have denied in a cluster that does not enforce them yet. Equal denials share a row,
 * and the number of rows is bounded.
 */
import { accessReport as limits } from '../../schemas/limits.js';
import type { AccessReport, ReportedDenial } from '../../schemas/messages/access-report.js';
import { formatTime } from '../../schemas/meta/time.js';
import type { Clock, Timer } from '../process/clock.js';

export type Denial = Pick<ReportedDenial, 'who' | 'what' | 'why'>;

export class DenialReport {
  readonly #rows = new Map<string, { refused: Denial; count: number; lastMs: number }>();
  readonly #since: number;
  #dropped = 0;
  #timer: Timer | undefined;
  #dueMs = Infinity;

  /** `publish` must never reject. */
  constructor(
    private readonly clock: Clock,
    private readonly publish: (report: AccessReport) => Promise<void>,
  ) {
    this.#since = clock.now();
  }

  record(refused: Denial): void {
    const key = JSON.stringify([refused.who, refused.what, refused.why]);
    const row = this.#rows.get(key);
    if (row) {
      row.count++;
      row.lastMs = this.clock.now();
      return this.#publishWithin(limits.recountMs);
    }
    if (this.#rows.size >= limits.rowsMax) {
      this.#dropped++;
      return this.#publishWithin(limits.recountMs);
    }
    this.#rows.set(key, { refused, count: 1, lastMs: this.clock.now() });
    this.#publishWithin(limits.newRowMs);
  }

  get report(): AccessReport {
    const refusals = [...this.#rows.values()].map(({ refused, count, lastMs }) => {
      return { ...refused, count, last: formatTime(lastMs) };
    });
    return { since: formatTime(this.#since), dropped: this.#dropped, refusals };
  }

  #publishWithin(delayMs: number): void {
    const dueMs = this.clock.monotonic() + delayMs;
    if (dueMs >= this.#dueMs) return;
    this.#timer?.cancel();
    this.#dueMs = dueMs;
    this.#timer = this.clock.after(delayMs, () => {
      this.#dueMs = Infinity;
      void this.publish(this.report);
    });
  }
}
