/**
 * In-memory host leases for the simulation and tests. `clock` stands for the store's clock, which decides when a lease
 * expires.
 */
import type { Clock } from '../process/clock.js';
import type { HostLeases } from './host-leases.js';

export class MemoryHostLeases implements HostLeases {
  /** Expiry times by incarnation. Expired entries are kept, so that an incarnation cannot be reused. */
  readonly #endsMs = new Map<string, number>();

  readonly #deafUntilMs = new Map<string, number>();

  constructor(private readonly clock: Clock) {}

  async begin(incarnation: string, ttlMs: number): Promise<void> {
    if (this.#endsMs.has(incarnation)) throw new Error(`the incarnation ${incarnation} has been used`);
    this.#endsMs.set(incarnation, this.clock.monotonic() + ttlMs);
  }

  async renew(incarnation: string, ttlMs: number): Promise<boolean> {
    if (!this.isLiving(incarnation)) return false;
    this.#endsMs.set(incarnation, this.clock.monotonic() + ttlMs);
    return true;
  }

  async end(incarnation: string): Promise<void> {
    this.#endsMs.set(incarnation, Number.NEGATIVE_INFINITY);
  }

  async living(): Promise<readonly string[]> {
    return [...this.#endsMs.keys()].filter((incarnation) => this.isLiving(incarnation));
  }

  async noteDeaf(incarnation: string, forMs: number): Promise<void> {
    this.#deafUntilMs.set(incarnation, this.clock.monotonic() + forMs);
  }

  async deaf(): Promise<readonly string[]> {
    const nowMs = this.clock.monotonic();
    return [...this.#deafUntilMs].filter(([, untilMs]) => untilMs > nowMs).map(([incarnation]) => incarnation);
  }

  isLiving(incarnation: string): boolean {
    return (this.#endsMs.get(incarnation) ?? Number.NEGATIVE_INFINITY) > this.clock.monotonic();
  }
}
