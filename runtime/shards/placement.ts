/** How many shards each type has, and which host should own each. All hosts with the same layout agree on both. */
import { slotOf, slotsOf } from '../snapshots/slots.js';
import { firstRanked, type Homes, podsHome, spreadEvenly } from './ranking.js';
import type { ShardLayout } from './shard-layout.js';

/** The types that are placed differently in a cluster that is scaled out. */
export interface ScaledTypes {
  /** Controllers that are sharded by namespace. Their shards of the same number share a host, and so its pods. */
  readonly byNamespace: ReadonlySet<string>;
  /** Actors whose few shards each follow a part of the pods, so that no host should get more than its share. */
  readonly spread: ReadonlySet<string>;
  /** Actors that follow all pods. */
  readonly withAllPods: ReadonlySet<string>;
}

const NONE: ScaledTypes = { byNamespace: new Set(), spread: new Set(), withAllPods: new Set() };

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
    if (types.spread.has(type)) return this.#spread(hosts, type, this.slotsOf(type))[slot];
    if (this.isByNamespace(type) && layout.controllerShards > 1)
      return this.#spread(hosts, 'namespaces', layout.controllerShards)[slot];
    return firstRanked(hosts, type, slot, this.homes);
  }

  #spread(hosts: readonly string[], family: string, count: number): readonly string[] {
    const spreads = this.#spreads.get(hosts) ?? new Map<string, readonly string[]>();
    const name = `${family} ${count}`;
    const spread = spreads.get(name) ?? spreadEvenly(hosts, family, count);
    this.#spreads.set(hosts, spreads.set(name, spread));
    return spread;
  }
}
