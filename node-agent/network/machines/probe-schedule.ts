/**
 * Decides when to probe a peer across a site's link, where a round of full-size probes costs as much as ten heartbeats.
 * Small probes check that the path in use still works. Rare full-size ones check its MTU and look for a cheaper path.
 * Pure.
 */
import { BackOff } from '../../../schemas/back-off.js';
import type { TransportChoice } from './transport-choice.js';

/** Bounds how long a broken path goes unnoticed. */
const SMALL_INTERVAL_MS = 5 * 60_000;
/** Full-size probes start at this interval after each change, so that both machines soon agree on the path. */
const FULL_INTERVAL_FIRST_MS = 20_000;
const FULL_INTERVAL_MAX_MS = 4 * 3_600_000;

export class ProbeSchedule {
  readonly #backOff = new BackOff(FULL_INTERVAL_FIRST_MS, FULL_INTERVAL_MAX_MS);
  #fullDueMs = Number.NEGATIVE_INFINITY;
  #smallDueMs = Number.NEGATIVE_INFINITY;

  /** Call when the choice has changed. */
  reset(): void {
    this.#backOff.reset();
    this.#fullDueMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns the probes to send now: `full` on every path, or `small` on the path in use. */
  next(
    nowMs: number,
    { isOpen, isAnswered }: Pick<TransportChoice, 'isOpen' | 'isAnswered'>,
  ): 'full' | 'small' | 'none' {
    const isFullDue = nowMs >= this.#fullDueMs;
    // A small probe must not revive a path that drops full-size packets.
    if (!isOpen && !isFullDue && !(isAnswered && nowMs >= this.#smallDueMs)) return 'none';
    if (isFullDue) this.#fullDueMs = nowMs + this.#backOff.next();
    this.#smallDueMs = nowMs + SMALL_INTERVAL_MS;
    return isOpen || isFullDue ? 'full' : 'small';
  }
}
