/**
 * Lets a machine that the control plane has lost leave the site's address to a member. A member no longer talks to it,
 * and so looks like a machine whose agent is down. Only a free address tells them apart: a member takes it.
 */
import type { Clock } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';

/** A member probes the address every three seconds. */
const OFFER_MS = 8_000;
/** An offer that no member takes is an outage, so offers become rare. */
const PAUSE_FIRST_MS = 120_000;
const PAUSE_MAX_MS = 3_600_000;

export class AddressOffer {
  readonly #pauses = new BackOff(PAUSE_FIRST_MS, PAUSE_MAX_MS);
  #dueMs = Number.NEGATIVE_INFINITY;
  #freeSinceMs: number | undefined;

  constructor(private readonly clock: Clock) {}

  /** Whether a holder must release the address. */
  get isDue(): boolean {
    return this.clock.monotonic() >= this.#dueMs;
  }

  /** Call it while the address is free. Returns whether members have had their time to take it. */
  expire(): boolean {
    const nowMs = this.clock.monotonic();
    this.#freeSinceMs ??= nowMs;
    if (nowMs - this.#freeSinceMs < OFFER_MS) return false;
    this.#freeSinceMs = undefined;
    this.#dueMs = nowMs + this.#pauses.next();
    return true;
  }
}
