/** How many shards each type has, and which host should own each. All hosts with the same layout agree on both. */
import { slotOf, slotsOf } from '../snapshots/slots.js';
import { firstRanked, type Homes, podsHome, spreadEvenly } from './ranking.js';
import type { ShardLayout } from './shard-layout.js';

/** The types that are placed differently in a cluster that is scaled out. */
export interface ScaledTypes {
  /** Controllers that are sharded by namespace. Their shards of the same number share a host, and so its pods. */
  readonly byNamespace: ReadonlySet<string>;
  /** Actors that follow all pods. */
  readonly withAllPods: ReadonlySet<string>;
}

const NONE: ScaledTypes = { byNamespace: new Set(), withAllPods: new Set() };

export class Placement {
  /** By list of hosts, then by family and count. A round ranks many shards with the same list. */
  readonly #spreads = new WeakMap<readonly string[], Map<string, readonly string[]>>();

  constructor(
    private readonly homes: Homes,
    readonly layout?: ShardLayout,
    private readonly types = NONE,
  ) {}

  isByNamespace(type: string): boolean {
    return this.types.byNamespace.has(type);
  }

  slotsOf(type: string): number {
    if (!this.layout) return slotsOf(type);
    return this.isByNamespace(type) ? this.layout.controllerShards : this.layout.slotsOf(type);
  }

  slotOf(type: string, key: string): number {
    return this.layout?.slotOf(type, key) ?? slotOf(type, key);
  }

  /** Returns the host that should own the shard, if there is one. */
  hostOf(hosts: readonly string[], type: string, slot: number): string | undefined {
    const { layout, types } = this;
    if (!layout?.isScaledOut) return firstRanked(hosts, type, slot, this.homes);
    if (types.withAllPods.has(type)) return firstRanked(hosts, type, slot, new Map([[`${type}#${slot}`, podsHome]]));
    const count = this.slotsOf(type);
    if (count > 1 && this.isByNamespace(type)) return this.#spread(hosts, 'namespaces', count)[slot];
    if (count === 1 || this.homes.has(`${type}#${slot}`)) return firstRanked(hosts, type, slot, this.homes);
    // The busiest host limits a type's throughput, and ranking alone may give one of four hosts five of eight shards.
    return this.#spread(hosts, type, count)[slot];
  }

  #spread(hosts: readonly string[], family: string, count: number): readonly string[] {
    const spreads = this.#spreads.get(hosts) ?? new Map<string, readonly string[]>();
    const name = `${family} ${count}`;
    const spread = spreads.get(name) ?? spreadEvenly(hosts, family, count);
    this.#spreads.set(hosts, spreads.set(name, spread));
    return spread;
  }
}
