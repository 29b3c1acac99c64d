/**
 * Serves lists of one namespace from the store's index, while the process has no cache of a large type. Once they have
 * read as many objects as the type has, the cache is the cheaper way.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Clock } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import { type LogEntry, StoreUnavailableError } from '../snapshots/snapshot-store.js';
import { namespaceOfKey } from '../snapshots/store-part.js';
import type { DirectReads } from './direct-reads.js';
import { SoleWriterFreshness } from './freshness.js';
import type { FeedStore } from './metadata-feed.js';
import { TypeCache, type TypeCacheDependencies } from './type-cache.js';

export interface NamespaceListsDependencies {
  readonly store: FeedStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly generations: Pick<DirectReads, 'seenGeneration' | 'noteGeneration'>;
  readonly cache: TypeCacheDependencies;
}

export interface NamespaceQuery {
  readonly namespace: string;
  /** How many objects a page has at most, or 0 for all. */
  readonly limit: number;
  /** The resourceVersion in the continue token of a later page. */
  readonly continuedVersion?: string | undefined;
  /** Reads from the index even if the type is small or cached. */
  readonly avoidsCache?: boolean;
}

/** A smaller type loads within a fraction of a second. */
const TYPE_OBJECTS_MIN = 2_000;
const NAMESPACE_OBJECTS_MAX = 20_000;
/** The round trips of one list cost as much as loading this many objects. */
const LIST_COST = 50;
/** How long a namespace's objects are kept for its later pages. */
const KEPT_MS = 30_000;

const nameOf = (type: string, namespace: string, version: string): string => `${type}/${namespace}/${version}`;

export class NamespaceLists {
  /** By type: the objects that were read since the process last had a cache. It bounds the memory of these lists too. */
  readonly #spent = new Map<string, number>();
  readonly #kept = new Map<string, TypeCache>();

  constructor(private readonly dependencies: NamespaceListsDependencies) {}

  /** Returns a copy that has only the namespace and never changes, or undefined if the type's cache should be used. */
  async read(definition: KindDefinition, query: NamespaceQuery): Promise<TypeCache | undefined> {
    const { namespace, continuedVersion } = query;
    if (continuedVersion !== undefined) return this.#kept.get(nameOf(definition.type, namespace, continuedVersion));
    try {
      return await this.#load(definition, query);
    } catch (error) {
      // The cache knows how to wait for a failover, and reports what it cannot overcome.
      const fields = { type: definition.type, namespace, error: (error as Error).message };
      const level = error instanceof StoreUnavailableError ? 'debug' : 'warn';
      this.dependencies.logger[level](fields, 'failed to list a namespace from the index; loading the whole type');
      return undefined;
    }
  }

  /** Call it when the process has loaded the type's cache. */
  reset(type: string): void {
    this.#spent.delete(type);
  }

  async #load(definition: KindDefinition, query: NamespaceQuery): Promise<TypeCache | undefined> {
    const [{ type }, { namespace, limit }] = [definition, query];
    const { generations } = this.dependencies;
    if (!(await this.#reserve(type, query))) return undefined;
    const store = limitToNamespace(this.dependencies.store, namespace);
    const copy = new TypeCache(definition, { ...this.dependencies.cache, store, freshness: new SoleWriterFreshness() });
    await copy.load(generations.seenGeneration(type));
    generations.noteGeneration(type, copy.storeGeneration);
    if (limit > 0 && copy.size > limit) this.#keep(nameOf(type, namespace, copy.resourceVersion), copy);
    return copy;
  }

  async #reserve(type: string, { namespace, avoidsCache }: NamespaceQuery): Promise<boolean> {
    const counts = await this.dependencies.store.countIndexed?.(type, namespace, NAMESPACE_OBJECTS_MAX);
    if (!counts || counts.inNamespace >= NAMESPACE_OBJECTS_MAX) return false;
    if (avoidsCache) return true;
    if (counts.total < TYPE_OBJECTS_MIN) return false;
    const spent = (this.#spent.get(type) ?? 0) + counts.inNamespace + LIST_COST;
    this.#spent.set(type, spent);
    return spent < counts.total;
  }

  #keep(name: string, copy: TypeCache): void {
    this.#kept.set(name, copy);
    this.dependencies.clock.after(KEPT_MS, () => {
      if (this.#kept.get(name) === copy) this.#kept.delete(name);
    });
  }
}

function limitToNamespace(store: FeedStore, namespace: string): FeedStore {
  const isInNamespace = (key: string | undefined): boolean => key !== undefined && namespaceOfKey(key) === namespace;
  const mask = (entry: LogEntry): LogEntry =>
    isInNamespace(entry.key) ? entry : { ...entry, kind: 'marker', key: undefined, bytes: undefined };
  return {
    newest: (types) => store.newest(types),
    generations: (type) => store.generations(type),
    get: (type, key) => store.get(type, key),
    readPast: (...parameters) => store.readPast(...parameters),
    async *load(type) {
      for await (const page of store.load(type, undefined, { namespace }))
        yield page.filter(({ key }) => isInNamespace(key));
    },
    async readLog(type, from, entriesMax) {
      const read = await store.readLog(type, from, entriesMax);
      return read.kind === 'behind' ? read : { ...read, entries: read.entries.map(mask) };
    },
  };
}
