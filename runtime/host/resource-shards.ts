/**
 * Starts serving resource shards as they are claimed. It reads the deduplication records first, then accepts requests
 * while the objects load in pages.
 */
import { cache as limits } from '../../schemas/limits.js';
import type { KindCatalog } from '../kinds/kind-catalog.js';
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { OwnedShards } from '../shards/owned-shards.js';
import type { ShardServer } from '../shards/shard-server.js';
import type { Placement } from '../shards/placement.js';
import { ALL_SLOTS, SHARDS_GUARD } from '../shards/resharding.js';
import type { OwnerToken, SnapshotStore } from '../snapshots/snapshot-store.js';
import { namespaceRoutesOfShard } from '../snapshots/store-part.js';
import { ParsedRing } from '../views/parsed-ring.js';
import { namespaceShardRoutes, NO_ROUTES } from '../views/pod-routes.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../views/resource-cache.js';
import { loadShards, loadShardsFromCache, OwnedStates, type OwnedStatesDependencies } from './owned-states.js';
import type { ResourceHost } from './resource-host.js';

export interface ResourceShardsDependencies {
  readonly store: SnapshotStore;
  readonly shards: OwnedShards;
  readonly host: ResourceHost;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly kinds: KindCatalog;
  readonly placement: Placement;
  /** This process's caches, if it has any. */
  readonly caches?: ResourceCaches;
}

export class ResourceShards implements ShardServer {
  readonly isReshardable = true;
  readonly #states: OwnedStatesDependencies;

  constructor(private readonly dependencies: ResourceShardsDependencies) {
    const parsed = new ParsedRing(limits.parsedObjectsMax, dependencies.clock);
    const { store, caches } = dependencies;
    this.#states = { store, parsed, view: (type) => caches?.loaded(type) };
    for (const type of this.types) {
      const cache = caches?.loaded(type);
      if (cache) this.#shareEntriesOf(cache);
    }
    caches?.onLoad((cache) => this.#shareEntriesOf(cache));
    dependencies.kinds.onChange((type) => this.#updateDefinition(type));
  }

  /** The stored types. The list changes as CRDs are created and deleted. */
  get types(): readonly string[] {
    return this.dependencies.kinds.stored.map(({ type }) => type);
  }

  #updateDefinition(type: string): void {
    const definition = this.dependencies.kinds.byType(type);
    if (!definition) return;
    for (let slot = 0; slot < this.dependencies.placement.slotsOf(type); slot++) {
      const states = this.dependencies.host.states(type, slot);
      if (states instanceof OwnedStates) states.definition = definition;
    }
  }

  async open(type: string, tokens: ReadonlyMap<number, OwnerToken>): Promise<void> {
    const { store, host, placement } = this.dependencies;
    // The slots that are stored with objects and asks may be those of an earlier shard count.
    const [records, isResharded] = await Promise.all([
      store.asks(type, ALL_SLOTS),
      placement.layout !== undefined && store.guard(type, SHARDS_GUARD).then((count) => count !== null),
    ]);
    const slotOf = isResharded ? (key: string) => placement.slotOf(type, key) : undefined;
    const asks = Map.groupBy(records, ({ slot, key }) => slotOf?.(key) ?? slot);
    const definition = this.dependencies.kinds.byType(type);
    if (!definition) throw new Error(`${type} is no longer defined`);
    const loading = new Map<number, OwnedStates>();
    for (const [slot, token] of tokens) {
      // The shard was lost while the records were being read.
      if (this.dependencies.shards.token(type, slot) !== token) continue;
      const states = new OwnedStates(definition, this.#states);
      loading.set(slot, states);
      host.open(states, slot, token, asks.get(slot));
    }
    void this.#load(type, loading, tokens, slotOf);
  }

  drop(type: string, slot: number): void {
    this.dependencies.host.drop(type, slot);
  }

  drain(type: string, slot: number): Promise<void> {
    return this.dependencies.host.drain(type, slot);
  }

  async #load(
    type: string,
    loading: ReadonlyMap<number, OwnedStates>,
    tokens: ReadonlyMap<number, OwnerToken>,
    slotOf: ((key: string) => number) | undefined,
  ): Promise<void> {
    try {
      const isByNamespace = this.dependencies.placement.layout?.isByNamespace(type);
      if (slotOf && isByNamespace) await this.#loadNamespaces(type, loading, slotOf);
      else await loadShards(type, loading, this.dependencies.store, slotOf);
    } catch (error) {
      this.dependencies.logger.warn(
        { type, error: (error as Error).message },
        'failed to load shards; they will be claimed again',
      );
      for (const slot of loading.keys()) this.dependencies.shards.markLost(type, slot, tokens.get(slot)!, 'unknown');
    }
  }

  async #loadNamespaces(
    type: string,
    loading: ReadonlyMap<number, OwnedStates>,
    slotOf: (key: string) => number,
  ): Promise<void> {
    const count = this.dependencies.placement.slotsOf(type);
    if (await this.#loadThroughCache(type, loading, slotOf)) return;
    const namespaceRoutes = [...loading.keys()].flatMap((slot) => namespaceRoutesOfShard(slot, count));
    await loadShards(type, loading, this.dependencies.store, slotOf, { namespaceRoutes });
  }

  /**
   * This host's controllers are about to load the same objects into the cache, so they are read only once. Returns false
   * if they are not, or if the cache fails. A damaged object must not keep its shard from serving the others.
   */
  async #loadThroughCache(
    type: string,
    loading: ReadonlyMap<number, OwnedStates>,
    slotOf: (key: string) => number,
  ): Promise<boolean> {
    const { caches, placement } = this.dependencies;
    if (!caches?.isRouted?.(type) || placement.layout?.controllerShards === 1) return false;
    const count = placement.slotsOf(type);
    const routes = [...loading.keys()].reduce((all, slot) => all | namespaceShardRoutes(slot, count), NO_ROUTES);
    const { cache, release } = caches.borrow(type, routes);
    try {
      await loadShardsFromCache(await cache, loading, slotOf);
      return true;
    } catch (error) {
      const fields = { type, error: (error as Error).message };
      this.dependencies.logger.warn(fields, 'failed to load shards through the cache; reading them from the store');
      return false;
    } finally {
      release();
    }
  }

  /** Makes the actors' states use the cache's entries, so that each object is kept only once. */
  #shareEntriesOf(cache: ResourceCache): void {
    const share = (entry: CacheEntry): void => this.#statesOf(cache.type, entry.key)?.share(entry);
    for (const entry of cache.list()) share(entry);
    cache.subscribe((changes) => {
      for (const { entry, kind } of changes) if (entry && kind !== 'deleted') share(entry);
    });
  }

  #statesOf(type: string, key: string): OwnedStates | undefined {
    const states = this.dependencies.host.states(type, this.dependencies.placement.slotOf(type, key));
    return states instanceof OwnedStates ? states : undefined;
  }
}
