/**
 * Decides which silent members count as lost. The timers are in memory, so they restart with the hub, whose outage says
 * nothing about its members.
 */
import type { Clock } from '../../../../runtime/process/clock.js';
import type { Placement } from '../../../../schemas/federation/placement.js';
import { parseDurationMs } from '../../../../schemas/go/duration.js';
import { keyOfObject } from '../../../../schemas/meta/object.js';
import type { HubViews } from '../hub-views.js';
import type { Member } from '../members.js';

export class FailoverTimers {
  readonly #silentSinceMs = new Map<string, number>();
  readonly #unfenced = new Set<string>();

  constructor(
    private readonly views: HubViews,
    private readonly clock: Clock,
  ) {}

  /** While most members are silent, the fault is more likely the hub's. */
  get isPaused(): boolean {
    return this.#silentSinceMs.size > this.#unfenced.size / 2;
  }

  /** Call for each member when its view opens, and with each change. */
  observe(name: string, member: Member | undefined): void {
    const [wasPaused, nowMs] = [this.isPaused, this.clock.monotonic()];
    if (member && !member.isFenced) this.#unfenced.add(name);
    else this.#unfenced.delete(name);
    if (!member?.isSilent) this.#silentSinceMs.delete(name);
    else if (!this.#silentSinceMs.has(name)) this.#silentSinceMs.set(name, nowMs);
    // Members reconnect one after another, so the last ones get the whole delay.
    if (wasPaused && !this.isPaused)
      for (const other of this.#silentSinceMs.keys()) this.#silentSinceMs.set(other, nowMs);
  }

  /** The time until the member has been silent for long enough. Infinity if it is not silent, or failover is off. */
  remainingMs({ spec: { failover } }: Placement, name: string): number {
    const sinceMs = this.#silentSinceMs.get(name);
    if (!failover || sinceMs === undefined) return Infinity;
    return sinceMs + (parseDurationMs(failover.after) ?? Infinity) - this.clock.monotonic();
  }

  /**
   * The members whose replicas may be replaced now. All workloads of a Placement get the same result: the members that
   * have already failed over, then those that have been silent longest.
   */
  lostMembers(placement: Placement): ReadonlySet<string> {
    if (!placement.spec.failover || this.isPaused) return new Set();
    const has = (index: string, name: string) =>
      this.views.has('allocations', index, `${keyOfObject(placement)}/${name}`);
    const silent = [...this.#silentSinceMs].sort(([a, aMs], [b, bMs]) => aMs - bMs || (a < b ? -1 : 1));
    const names = silent.map(([name]) => name).filter((name) => this.views.selectedBy(placement).has(name));
    const ranked = new Set([
      ...names.filter((name) => has('failedOver', name)),
      ...names.filter((name) => has('member', name)),
    ]);
    const bounded = [...ranked].slice(0, placement.spec.failover.maxClusters);
    return new Set(bounded.filter((name) => this.remainingMs(placement, name) <= 0));
  }
}
