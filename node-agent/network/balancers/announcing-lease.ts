/** Decides from the acknowledged heartbeats for how long a node may announce addresses. Pure. */
import { ANNOUNCED_MS } from '../../../schemas/addresses/balancer-pool.js';

/** A heartbeat that reports a stale feed has it repaired within about a second, and so before the next heartbeat. */
const CATCH_UP_MS = 4_000;

export class AnnouncingLease {
  /** When the last acknowledged heartbeat was sent. */
  #sentMs = Number.NEGATIVE_INFINITY;
  /** The same for the first one since the lease last expired. */
  #resumedMs = Number.NEGATIVE_INFINITY;

  renew(sentMs: number): void {
    if (sentMs >= this.endMs) this.#resumedMs = sentMs;
    this.#sentMs = sentMs;
  }

  get endMs(): number {
    return this.#sentMs + ANNOUNCED_MS;
  }

  /** After the lease has expired, the node's copy of the Services may name it for addresses that have moved meanwhile. */
  get mayAddAddresses(): boolean {
    return this.#sentMs - this.#resumedMs >= CATCH_UP_MS;
  }
}
