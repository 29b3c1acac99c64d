/**
 * Extends the budgets of an agent's requests while its host replies slowly, since retries would add to the host's work.
 * Timeouts extend nothing, so the failure of a host that was quick is noticed as soon as ever.
 */
import type { Clock } from '../../runtime/process/clock.js';

/** Allows for a backlog that is still growing. */
const HEADROOM = 4;
/** Bounds the wait for a slow host that has failed. */
const BUDGET_MAX_MS = 30_000;
/** Load comes in waves, so one quick reply does not show that it is over. */
const REMEMBER_MS = 60_000;

export class ReplyTimes {
  #slowestMs = 0;
  #untilMs = 0;

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  /** Call when a request is sent, and call the result if it gets a reply. */
  start(): () => void {
    const sentMs = this.clock.monotonic();
    return () => this.#record(sentMs);
  }

  #record(sentMs: number): void {
    const nowMs = this.clock.monotonic();
    if (nowMs - sentMs < this.#slowestMs && nowMs < this.#untilMs) return;
    this.#slowestMs = nowMs - sentMs;
    this.#untilMs = nowMs + REMEMBER_MS;
  }

  extend(budgetMs: number): number {
    return Math.max(budgetMs, Math.min(HEADROOM * this.#slowestMs, BUDGET_MAX_MS));
  }
}
