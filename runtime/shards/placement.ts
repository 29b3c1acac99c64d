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
/** A round uses two lists: the live hosts, and the recently seen ones. */
const HOST_LISTS_MAX = 4;

/** What the scheduler's host spends on each pod of a rollout, relative to the host of the pod's namespace. */
const SCHEDULER_COST = 1 / 4;

const schedulerHostOf = (hosts: readonly string[]): string | undefined =>
  firstRanked(hosts, 'bidder', 0, new Map([['bidder#0', podsHome]]));

/** Returns the host that should run the scheduler, and the one that would succeed it. */
export function schedulerCandidatesOf(hosts: readonly string[]): readonly (string | undefined)[] {
  const first = schedulerHostOf(hosts);
  return [first, schedulerHostOf(hosts.filter((host) => host !== first))];
}

export class Placement {
  /** By list of hosts, then by family and count. Every round ranks all shards, and the hosts seldom change. */
  readonly #spreads = new Map<string, Map<string, readonly string[]>>();
  #last: { readonly hosts: readonly string[]; readonly spreads: Map<string, readonly string[]> } | undefined;

  constructor(
    private readonly homes: Homes,
    readonly layout?: ShardLayout,
    private readonly types = NONE,
    /** Removes the hosts that cannot serve a type, because they implement an earlier Kubernetes. */
    private readonly candidatesOf = (hosts: readonly string[], _type: string) => hosts,
  ) {}

  isByNamespace(type: string): boolean {
    return this.types.byNamespace.has(type);
  }

  /** Describes what each shard of the type contains. No shard may be served across a change. It is stored in guards. */
  divisionOf(type: string): string {
    const count = this.slotsOf(type);
    return this.layout?.isByNamespace(type) ? `${count} by namespace` : String(count);
  }

  slotsOf(type: string): number {
    if (!this.layout) return slotsOf(type);
    return this.isByNamespace(type) ? this.layout.controllerShards : this.layout.slotsOf(type);
  }

  slotOf(type: string, key: string): number {
    return this.layout?.slotOf(type, key) ?? slotOf(type, key);
  }

  /** Returns the host that should own the shard, if there is one. */
  hostOf(all: readonly string[], type: string, slot: number): string | undefined {
    const hosts = this.candidatesOf(all, type);
    const { layout, types } = this;
    if (!layout) return firstRanked(hosts, type, slot, this.homes);
    if (types.withAllPods.has(type)) return schedulerHostOf(hosts);
    const count = this.slotsOf(type);
    if (count > 1 && this.isByNamespace(type)) return this.#spread(hosts, 'namespaces', count)[slot];
    const { controllerShards } = layout;
    if (controllerShards > 1 && layout.isByNamespace(type))
      return this.#spread(hosts, 'namespaces', controllerShards)[slot % controllerShards];
    if (count === 1 || this.homes.has(`${type}#${slot}`)) return firstRanked(hosts, type, slot, this.homes);
    // The busiest host limits a type's throughput, and ranking alone may give one of four hosts five of eight shards.
    return this.#spread(hosts, type, count)[slot];
  }

  #spread(hosts: readonly string[], family: string, count: number): readonly string[] {
    const spreads = this.#spreadsOf(hosts);
    const shards = family === 'namespaces' ? Math.floor(count * SCHEDULER_COST) : 0;
    const name = `${family} ${count} ${shards}`;
    let spread = spreads.get(name);
    if (!spread)
      spreads.set(name, (spread = spreadEvenly(hosts, family, count, { host: schedulerHostOf(hosts), shards })));
    return spread;
  }

  #spreadsOf(hosts: readonly string[]): Map<string, readonly string[]> {
    if (this.#last?.hosts === hosts) return this.#last.spreads;
    const key = hosts.toSorted().join('\0');
    const spreads = this.#spreads.get(key) ?? new Map<string, readonly string[]>();
    if (spreads.size === 0 && this.#spreads.size >= HOST_LISTS_MAX) this.#spreads.clear();
    this.#spreads.set(key, spreads);
    this.#last = { hosts, spreads };
    return spreads;
  }
}
