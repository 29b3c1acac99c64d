/** All caches of a process. They share one bounded pool of parsed objects. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { cache as limits } from '../../schemas/limits.js';
import { UnservedTypeError } from '../kinds/unserved-type-error.js';
import type { Clock } from '../process/clock.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';
import { ParsedObjects } from './cache-entry.js';
import type { ChangeFeeds } from './change-feeds.js';
import { SoleWriterFreshness } from './freshness.js';
import { ConvertedCache, type VersionConverter } from './converted-cache.js';
import type { ResourceCache, ResourceCaches } from './resource-cache.js';
import { PastLists } from './past-lists.js';
import { type TypeCacheDependencies, TypeCache } from './type-cache.js';

export interface CacheOptions {
  /** Whether this process is the store's only writer, so that its caches see every commit directly. */
  readonly soleWriter: boolean;
  /** Runs before a type is loaded, to claim its shards. The first claim creates a new type in the store. */
  readonly beforeLoad?: (type: string) => Promise<void>;
  /** Keeps the caches in sync with other writers. Required unless `soleWriter` is set. */
  readonly feeds?: ChangeFeeds | undefined;
  /**
   * How many changes per type are kept for watches and continued lists. The default is in schemas/limits.ts. Use 0 in a
   * process that serves neither.
   */
  readonly windowChangesMax?: number;
}

export class TypeCaches implements ResourceCaches {
  readonly #caches = new Map<string, Promise<TypeCache>>();
  readonly #loaded = new Map<string, TypeCache>();
  /** By type, then by version. */
  readonly #converted = new Map<string, Map<string, ConvertedCache>>();
  readonly #cacheDependencies: TypeCacheDependencies;

  constructor(
    private readonly kindByType: (type: string) => KindDefinition | undefined,
    store: SnapshotStore,
    clock: Clock,
    private readonly options: CacheOptions,
  ) {
    if (!options.soleWriter && !options.feeds)
      throw new Error('a process that is not the only writer requires change feeds');
    this.#cacheDependencies = {
      store,
      clock,
      parsed: new ParsedObjects(limits.parsedObjectsMax, limits.parsedCreatedMax),
      pastLists: new PastLists(clock),
      freshness: options.feeds ?? new SoleWriterFreshness(),
      windowChangesMax: options.windowChangesMax ?? limits.windowChangesMax,
      windowBytesMax: limits.windowBytesMax,
    };
  }

  get isSoleWriter(): boolean {
    return !this.options.feeds;
  }

  of(type: string): Promise<TypeCache> {
    let cache = this.#caches.get(type);
    if (!cache) {
      cache = this.#load(type);
      this.#caches.set(type, cache);
      cache.catch(() => this.#caches.delete(type));
    }
    return cache;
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
    const definition = this.kindByType(type);
    if (definition) return this.#loaded.get(type)?.redefine(definition);
    this.#loaded.delete(type);
    this.#caches.delete(type);
    this.options.feeds?.unfollow(type);
  }

  all(): IterableIterator<TypeCache> {
    return this.#loaded.values();
  }

  async #load(type: string): Promise<TypeCache> {
    const definition = this.kindByType(type);
    if (!definition) throw new UnservedTypeError(type);
    await this.options.beforeLoad?.(type);
    const cache = new TypeCache(definition, this.#cacheDependencies);
    await (this.options.feeds?.follow(cache) ?? cache.load());
    const current = this.kindByType(type);
    if (!current) throw new UnservedTypeError(type);
    if (current !== definition) cache.redefine(current);
    this.#loaded.set(type, cache);
    return cache;
  }
}
