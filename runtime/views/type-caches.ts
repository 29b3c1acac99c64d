/**
 * All caches of a process. They share one bounded pool of parsed objects. A process that shares the store with others
 * releases the caches that it no longer uses.
 */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { cache as limits } from '../../schemas/limits.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import { UnservedTypeError } from '../kinds/unserved-type-error.js';
import type { Clock } from '../process/clock.js';
import type { StoreReads } from '../snapshots/snapshot-store.js';
import { ParsedObjects } from './cache-entry.js';
import { CacheUsage } from './cache-usage.js';
import type { ChangeFeeds } from './change-feeds.js';
import { SoleWriterFreshness } from './freshness.js';
import { ConvertedCache, type VersionConverter } from './converted-cache.js';
import { toStubDefinition } from './metadata-feed.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from './resource-cache.js';
import { NamespaceLists, type NamespaceQuery } from './namespace-lists.js';
import { PastLists } from './past-lists.js';
import { retryWhileUnavailable } from './retry-while-unavailable.js';
import { ALL_ROUTES } from './pod-routes.js';
import type { RoutedType } from './routed-type.js';
import { type TypeCacheDependencies, TypeCache } from './type-cache.js';
import { WindowBudget } from './window-budget.js';

export interface CacheOptions {
  /** Whether this process is the store's only writer, so that its caches see every commit directly. */
  readonly soleWriter: boolean;
  /** Runs before a type is loaded, to claim its shards. The first claim creates a new type in the store. */
  readonly beforeLoad?: (type: string) => Promise<void>;
  /** Keeps the caches in sync with other writers. Required unless `soleWriter` is set. */
  readonly feeds?: ChangeFeeds | undefined;
  /** Keeps the metadata caches in sync. Without it, the process has none. */
  readonly metadataFeeds?: ChangeFeeds | undefined;
  /**
   * How many changes per type are kept for watches and continued lists. The default is in schemas/limits.ts. Use 0 in a
   * process that serves neither.
   */
  readonly windowChangesMax?: number;
  /** Whether a load waits for a failover of the store, as reads do. Set it where requests depend on loads. */
  readonly waitsForStore?: boolean;
  /** Overrides the limit in schemas/limits.ts. */
  readonly unreadChangesMin?: number;
}

interface OpenCache {
  readonly type: string;
  readonly cache: Promise<TypeCache>;
  readonly usage: CacheUsage;
}

export class TypeCaches implements ResourceCaches {
  readonly metadata: TypeCaches | undefined;
  readonly #caches = new Map<string, OpenCache>();
  /** By released type: how many more gets read the store before a cache is worth loading again. */
  readonly #directGetsLeft = new Map<string, number>();
  readonly #releaseListeners: ((cache: ResourceCache) => void)[] = [];
  readonly #loadListeners: ((cache: ResourceCache) => void)[] = [];
  readonly #namespaceLists: NamespaceLists | undefined;
  readonly #loaded = new Map<string, TypeCache>();
  /** By type, then by version. */
  readonly #converted = new Map<string, Map<string, ConvertedCache>>();
  readonly #cacheDependencies: TypeCacheDependencies;

  constructor(
    private readonly kindByType: (type: string) => KindDefinition | undefined,
    store: StoreReads,
    clock: Clock,
    private readonly options: CacheOptions,
  ) {
    if (!options.soleWriter && !options.feeds)
      throw new Error('a process that is not the only writer requires change feeds');
    this.#cacheDependencies = {
      store: options.feeds?.routed ? options.feeds.store : store,
      clock,
      parsed: new ParsedObjects(limits.parsedObjectsMax, limits.parsedCreatedMax, clock),
      pastLists: new PastLists(clock),
      freshness: options.feeds ?? new SoleWriterFreshness(),
      windowChangesMax: options.windowChangesMax ?? limits.windowChangesMax,
      windowBytesMax: limits.windowBytesMax,
      windowBudget: new WindowBudget(clock),
    };
    this.#namespaceLists =
      options.feeds &&
      new NamespaceLists({
        store: options.feeds.unroutedStore,
        clock,
        logger: options.feeds.logger,
        generations: options.feeds,
        cache: this.#cacheDependencies,
      });
    const feeds = options.metadataFeeds;
    const stubsByType = (type: string) => toStubDefinition(kindByType(type));
    this.metadata =
      feeds && new TypeCaches(stubsByType, feeds.store, clock, { soleWriter: false, feeds, windowChangesMax: 0 });
  }

  get isSoleWriter(): boolean {
    return !this.options.feeds;
  }

  of(type: string): Promise<TypeCache> {
    const routed = this.#routed(type);
    routed?.pin(ALL_ROUTES);
    const { cache, usage } = this.#open(type);
    usage.isPinned = true;
    return routed ? cache.then((loaded) => routed.load(ALL_ROUTES).then(() => loaded)) : cache;
  }

  borrow(type: string, routes = ALL_ROUTES): { readonly cache: Promise<TypeCache>; readonly release: () => void } {
    const routed = this.#routed(type);
    const releaseRoutes = routed?.hold(routes);
    const open = this.#open(type);
    const releaseCache = this.#hold(open);
    return {
      cache: routed ? open.cache.then((loaded) => routed.load(routes).then(() => loaded)) : open.cache,
      release: () => {
        releaseRoutes?.();
        releaseCache();
      },
    };
  }

  isRouted(type: string): boolean {
    return this.#routed(type) !== undefined;
  }

  #routed(type: string): RoutedType | undefined {
    return this.options.feeds?.routed?.get(type);
  }

  forList(type: string): TypeCache | Promise<TypeCache> {
    return this.isRouted(type) ? this.of(type) : this.#openForRead(type, 'markRead');
  }

  forNamespace(type: string, query: NamespaceQuery): Promise<TypeCache | undefined> | undefined {
    const definition = this.kindByType(type);
    const prefersCache = this.#loaded.has(type) && !query.avoidsCache;
    return definition && !prefersCache ? this.#namespaceLists?.read(definition, query) : undefined;
  }

  #openForRead(type: string, how: 'markRead' | 'markGet'): TypeCache | Promise<TypeCache> {
    const open = this.#open(type);
    const loaded = this.#loaded.get(type);
    if (loaded) open.usage[how](loaded);
    const mark = (cache: TypeCache) => {
      open.usage[how](cache);
      return cache;
    };
    return loaded ?? open.cache.then(mark).finally(this.#hold(open));
  }

  forGet(type: string): TypeCache | Promise<TypeCache> | undefined {
    if (this.isRouted(type)) return undefined;
    if (this.#loaded.has(type)) return this.#openForRead(type, 'markGet');
    const left = this.#directGetsLeft.get(type);
    if (left) return void this.#directGetsLeft.set(type, left - 1);
    const loading = this.#openForRead(type, left === undefined ? 'markGet' : 'markRead');
    if (this.isSoleWriter) return loading;
    // Loading a large type takes longer than clients wait. If it fails, the next get starts it again.
    Promise.resolve(loading).catch(() => {});
    return undefined;
  }

  hold(cache: ResourceCache): () => void {
    if (this.#loaded.get(cache.type) !== cache) return () => {};
    const open = this.#open(cache.type);
    const release = this.#hold(open);
    return () => {
      open.usage.markRead(cache);
      release();
    };
  }

  onLoad(listener: (cache: ResourceCache) => void): void {
    this.#loadListeners.push(listener);
  }

  onRelease(listener: (cache: ResourceCache) => void): void {
    this.#releaseListeners.push(listener);
  }

  async readFromStore(type: string, key: ObjectKey): Promise<CacheEntry | undefined> {
    const definition = this.kindByType(type);
    if (!definition) throw new UnservedTypeError(type);
    const { feeds } = this.options;
    return feeds ? feeds.directReads.read(definition, key) : (await this.of(type)).get(key);
  }

  loaded(type: string): TypeCache | undefined {
    return this.#loaded.get(type);
  }

  async converted(version: VersionConverter, onEnd: (cache: ResourceCache) => void): Promise<ResourceCache> {
    const { type, version: name } = version.definition;
    const stored = await this.of(type);
    const versions = this.#converted.get(type) ?? new Map<string, ConvertedCache>();
    this.#converted.set(type, versions);
    let converted = versions.get(name);
    if (!converted) {
      converted = new ConvertedCache(stored, version, this.#cacheDependencies, (cache) => {
        if (versions.get(name)?.cache === cache) versions.delete(name);
        onEnd(cache);
      });
      versions.set(name, converted);
    }
    return converted.load();
  }

  /**
   * Handles a changed or deleted type definition. Converted caches are discarded in both cases. A deleted type also
   * loses its cache, and gets a new one if it is defined again.
   */
  handleRedefinition(type: string): void {
    for (const converted of this.#converted.get(type)?.values() ?? []) converted.close();
    this.#converted.delete(type);
    this.metadata?.handleRedefinition(type);
    const definition = this.kindByType(type);
    if (definition) return this.#loaded.get(type)?.redefine(definition);
    this.#directGetsLeft.delete(type);
    this.#drop(type);
  }

  all(): IterableIterator<TypeCache> {
    return this.#loaded.values();
  }

  #open(type: string): OpenCache {
    const existing = this.#caches.get(type);
    if (existing) return existing;
    const usage = new CacheUsage(this.options.unreadChangesMin);
    usage.isPinned = this.isSoleWriter;
    const open: OpenCache = { type, usage, cache: this.#load(type, () => open) };
    this.#caches.set(type, open);
    open.cache.then(
      (cache) => {
        if (!usage.isPinned) cache.subscribe(() => this.#releaseIfUnused(open));
        this.#releaseIfUnused(open);
      },
      () => this.#caches.get(type) === open && this.#caches.delete(type),
    );
    return open;
  }

  #hold(open: OpenCache): () => void {
    let isHeld = true;
    open.usage.holds++;
    return () => {
      if (isHeld) open.usage.holds--;
      isHeld = false;
      this.#releaseIfUnused(open);
    };
  }

  /** Feeds are found by type, so a released cache must not take its successor's freshness for its own. */
  #fresh(open: OpenCache): Promise<void> {
    if (this.#caches.get(open.type) !== open)
      return Promise.reject(new ServiceUnavailableError(`this process no longer follows ${open.type}`));
    const fresh = this.#cacheDependencies.freshness.fresh(open.type);
    return open.usage.isPinned ? fresh : fresh.finally(this.#hold(open));
  }

  #releaseIfUnused(open: OpenCache): void {
    const { type, usage } = open;
    const cache = this.#loaded.get(type);
    if (!cache || this.#caches.get(type) !== open || usage.holds > 0 || usage.isWanted(cache)) return;
    this.#drop(type);
    this.#directGetsLeft.set(type, usage.reloadCost(cache));
    this.#cacheDependencies.pastLists.invalidate(cache);
    for (const listener of this.#releaseListeners) listener(cache);
  }

  #drop(type: string): void {
    this.#loaded.get(type)?.dropChanges();
    this.#loaded.delete(type);
    this.#caches.delete(type);
    this.options.feeds?.unfollow(type);
  }

  /** Fails if the type is deleted meanwhile, because it may already have been recreated with another cache. */
  async #load(type: string, getOpen: () => OpenCache): Promise<TypeCache> {
    const definition = this.kindByType(type);
    if (!definition) throw new UnservedTypeError(type);
    await this.options.beforeLoad?.(type);
    const isDropped = (): boolean => this.#caches.get(type) !== getOpen();
    const freshness = this.isSoleWriter ? this.#cacheDependencies.freshness : { fresh: () => this.#fresh(getOpen()) };
    const load = async () => {
      if (isDropped()) throw new UnservedTypeError(type);
      const loading = new TypeCache(definition, { ...this.#cacheDependencies, freshness });
      await (this.options.feeds?.follow(loading) ?? loading.load());
      return loading;
    };
    const { clock } = this.#cacheDependencies;
    const cache = await (this.options.waitsForStore ? retryWhileUnavailable(clock, load) : load());
    const current = this.kindByType(type);
    if (!current || isDropped()) throw new UnservedTypeError(type);
    if (current !== definition) cache.redefine(current);
    this.#loaded.set(type, cache);
    this.#namespaceLists?.reset(type);
    for (const listener of this.#loadListeners) listener(cache);
    return cache;
  }
}
