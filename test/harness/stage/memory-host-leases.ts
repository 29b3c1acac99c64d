/**
 * In-memory host leases for the simulation and tests. `clock` stands for the store's clock, which decides when a lease
 * expires.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { CutOffFrom, HostLeases } from '../../../runtime/shards/host-leases.js';

export class MemoryHostLeases implements HostLeases {
  /** Expiry times by incarnation. Expired entries are kept, so that an incarnation cannot be reused. */
  readonly #expiresMs = new Map<string, number>();

  readonly #disconnectedUntilMs = { bus: new Map<string, number>(), hosts: new Map<string, number>() };

  constructor(private readonly clock: Clock) {}

  async acquire(incarnation: string, ttlMs: number): Promise<void> {
    if (this.#expiresMs.has(incarnation)) throw new Error(`incarnation ${incarnation} has already been used`);
    this.#expiresMs.set(incarnation, this.clock.monotonic() + ttlMs);
  }

  async renew(incarnation: string, ttlMs: number): Promise<boolean> {
    if (!this.isAlive(incarnation)) return false;
    this.#expiresMs.set(incarnation, this.clock.monotonic() + ttlMs);
    return true;
  }

  async release(incarnation: string): Promise<void> {
    this.#expiresMs.set(incarnation, Number.NEGATIVE_INFINITY);
  }

  async listLive(): Promise<readonly string[]> {
    return [...this.#expiresMs.keys()].filter((incarnation) => this.isAlive(incarnation));
  }

  async markDisconnected(incarnation: string, forMs: number, from: CutOffFrom = 'bus'): Promise<void> {
    this.#disconnectedUntilMs[from].set(incarnation, this.clock.monotonic() + forMs);
  }

  async listDisconnected(from: CutOffFrom = 'bus'): Promise<readonly string[]> {
    const nowMs = this.clock.monotonic();
    return [...this.#disconnectedUntilMs[from]]
      .filter(([, untilMs]) => untilMs > nowMs)
      .map(([incarnation]) => incarnation);
  }

  isAlive(incarnation: string): boolean {
    return (this.#expiresMs.get(incarnation) ?? Number.NEGATIVE_INFINITY) > this.clock.monotonic();
  }
}
