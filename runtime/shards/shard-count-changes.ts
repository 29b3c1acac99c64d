/** What a host does when shard counts change (docs/concepts/protocol.md, Shard counts). */
import { hosts as limits } from '../../schemas/limits.js';
import type { Clock } from '../process/clock.js';
import type { OwnerToken, SnapshotStore } from '../snapshots/snapshot-store.js';
import type { HostMembership } from './host-membership.js';
import type { OwnedShards } from './owned-shards.js';
import type { Placement } from './placement.js';
import { hasDivision, reshard } from './resharding.js';

export interface ShardCountChangesDependencies {
  readonly store: SnapshotStore;
  readonly clock: Clock;
  readonly membership: HostMembership;
  readonly shards: OwnedShards;
  readonly placement: Placement;
}

/** How long other claimants leave resharding to the claimant of slot 0. It may have to wait for a lease to expire. */
const TAKE_OVER_AFTER_MS = 2 * limits.leaseTtlMs;

export class ShardCountChanges {
  /** By type: the division under which its shards are served. */
  readonly #served = new Map<string, string>();
  /** By type: since when the store has recorded another division than this host's. */
  readonly #mismatchedMs = new Map<string, number>();
  readonly #startedMs: number;
  #changes = 0;

  constructor(
    private readonly dependencies: ShardCountChangesDependencies,
    private readonly requestRound: () => void,
  ) {
    const { placement, membership, clock } = dependencies;
    this.#startedMs = clock.monotonic();
    membership.controllerShards = placement.layout?.controllerShards ?? 1;
    placement.layout?.onChange(() => this.#handleChange());
  }

  /** How often the layout has changed. A claim that began before a change must not be served after it. */
  get changes(): number {
    return this.#changes;
  }

  recordServed(type: string): void {
    this.#served.set(type, this.dependencies.placement.divisionOf(type));
  }

  /** Whether another host may still run this controller under a different count. */
  mustWait(type: string): boolean {
    const { placement, membership, clock } = this.dependencies;
    if (!placement.layout || !placement.isByNamespace(type)) return false;
    const peers = [...membership.peers()];
    if (peers.some(({ controllerShards }) => controllerShards !== membership.controllerShards)) return true;
    const hasJustStarted = clock.monotonic() - this.#startedMs < 2 * limits.renewIntervalMs;
    return hasJustStarted && peers.length < membership.eligibleHosts().length - 1;
  }

  /**
   * Whether newly claimed shards of a resource type may be served. If the store records another division, either this host
   * learns of it or it reshards the type: at once as the claimant of slot 0, and otherwise after a while, because the
   * owner of slot 0 does not notice an attempt that a former owner began late and never completed.
   */
  async confirm(type: string, granted: ReadonlyMap<number, OwnerToken>): Promise<boolean> {
    const { store, placement, clock } = this.dependencies;
    const division = placement.divisionOf(type);
    if (!placement.layout || (await hasDivision(store, type, division))) {
      this.#mismatchedMs.delete(type);
      return true;
    }
    await placement.layout.refresh();
    if (placement.divisionOf(type) !== division) return false;
    const sinceMs = this.#mismatchedMs.get(type) ?? clock.monotonic();
    this.#mismatchedMs.set(type, sinceMs);
    if (granted.has(0) || clock.monotonic() - sinceMs >= TAKE_OVER_AFTER_MS) {
      await reshard(store, type, division, [...granted][0]!);
      this.#mismatchedMs.delete(type);
      this.requestRound();
    }
    return false;
  }

  #handleChange(): void {
    const { shards, placement, membership } = this.dependencies;
    this.#changes++;
    this.#mismatchedMs.clear();
    for (const [type, slot, token] of shards.all())
      if (this.#served.get(type) !== placement.divisionOf(type)) shards.markLost(type, slot, token, 'unknown');
    // Announce the new layout only now that the old instances have stopped.
    membership.controllerShards = placement.layout!.controllerShards;
    membership.announce();
    this.requestRound();
  }
}
