/** Indexes pod keys by node for all node-links of a process, with a single subscription to the pod cache. */
import type { ChangeEvent } from '../../runtime/views/change.js';
import { NO_ROUTES, nodeRoute } from '../../runtime/views/pod-routes.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ObjectKey } from '../../schemas/meta/object.js';

export interface NodeListener {
  /** Receives this turn's changes to the node's pods, in revision order. */
  changed(changes: readonly ChangeEvent[]): void;
  /** All pods were reloaded. The store may have lost binds, which produces no change event for the node. */
  onReloaded(): void;
}

const nodeOf = (entry: CacheEntry | undefined): string | undefined => entry?.fields?.['spec.nodeName'] || undefined;

/** Returns the nodes that a reload's differences concern. A pod may have been replaced by one on another node. */
const nodesOf = (changes: readonly ChangeEvent[]): ReadonlySet<string> =>
  new Set(changes.flatMap(({ entry, previous }) => [nodeOf(entry) ?? '', previous?.fields?.['spec.nodeName'] ?? '']));

export class PodsByNode {
  readonly #keys = new Map<string, Set<ObjectKey>>();
  readonly #listeners = new Map<string, NodeListener>();
  #cache: Promise<ResourceCache> | undefined;

  constructor(private readonly caches: ResourceCaches) {}

  /** Keeps the node's pods in the cache until `release`. They are there once `loaded` resolves. */
  hold(node: string): { readonly loaded: Promise<unknown>; readonly release: () => void } {
    if (!this.caches.isRouted?.('pods')) return { loaded: this.cache(), release: () => {} };
    const { cache, release } = this.caches.borrow('pods', nodeRoute(node));
    return { loaded: Promise.all([cache, this.cache()]), release };
  }

  /** Returns the pod cache, loading and indexing it on first use. It may lack the pods of nodes that are not held. */
  cache(): Promise<ResourceCache> {
    this.#cache ??= this.#load().catch((error: unknown) => {
      this.#cache = undefined; // The store was unavailable. The next call retries.
      throw error;
    });
    return this.#cache;
  }

  /** Returns the cache's current entries for the node's pods. Call after `cache()`. */
  entries(cache: ResourceCache, node: string): CacheEntry[] {
    const entries: CacheEntry[] = [];
    for (const key of this.#keys.get(node) ?? []) {
      const entry = cache.get(key);
      if (nodeOf(entry) === node) entries.push(entry!);
    }
    return entries;
  }

  /** One listener per node. */
  listen(node: string, listener: NodeListener): void {
    this.#listeners.set(node, listener);
  }

  unlisten(node: string, listener: NodeListener): void {
    if (this.#listeners.get(node) === listener) this.#listeners.delete(node);
  }

  async #load(): Promise<ResourceCache> {
    const borrowed = this.caches.borrow('pods', NO_ROUTES);
    const cache = await borrowed.cache.catch((error: unknown) => {
      borrowed.release();
      throw error;
    });
    let { storeGeneration } = cache;
    for (const entry of cache.list()) this.#add(nodeOf(entry), entry.key);
    cache.subscribe((changes, isReload) => {
      const byNode = this.#fold(changes);
      if (!isReload) for (const [node, own] of byNode) this.#listeners.get(node)?.changed(own);
      else if (cache.storeGeneration !== storeGeneration)
        for (const listener of this.#listeners.values()) listener.onReloaded();
      else for (const node of nodesOf(changes)) this.#listeners.get(node)?.onReloaded();
      if (isReload) ({ storeGeneration } = cache);
    });
    return cache;
  }

  #add(node: string | undefined, key: ObjectKey): void {
    if (!node) return;
    const keys = this.#keys.get(node) ?? new Set();
    this.#keys.set(node, keys.add(key));
  }

  #fold(changes: readonly ChangeEvent[]): ReadonlyMap<string, readonly ChangeEvent[]> {
    const byNode = new Map<string, ChangeEvent[]>();
    for (const change of changes) {
      const node = nodeOf(change.entry);
      if (!node) continue;
      if (change.kind === 'deleted') this.#keys.get(node)?.delete(change.key);
      else this.#add(node, change.key);
      const own = byNode.get(node);
      if (own) own.push(change);
      else byNode.set(node, [change]);
    }
    return byNode;
  }
}
