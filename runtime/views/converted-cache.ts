/**
 * A cache of a type in an API version other than the storage version. It is created on the first request for that
 * version and then follows the storage version's cache. Each state of an object is converted once for all readers, and
 * readers of the storage version pay nothing.
 */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { freshness as limits } from '../../schemas/limits.js';
import { encodeCanonical, readManagedFields, parseCanonical } from '../../schemas/meta/canonical.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { StoreReads } from '../snapshots/snapshot-store.js';
import { resourceVersionOf } from './cache-entry.js';
import type { ChangeEvent } from './change.js';
import type { ResourceCache } from './resource-cache.js';
import { type TypeCacheDependencies, type Committed, TypeCache } from './type-cache.js';

/** Converts stored objects to one API version of their type. */
export interface VersionConverter {
  readonly definition: KindDefinition;
  /** Converts the objects, preserving their order. Rejects with an error that is fit for clients. */
  convert(objects: readonly KubeObject[]): Promise<readonly KubeObject[]>;
}

/** The maximum number of changes converted in one batch. */
const batchMax = 500;

interface Row {
  readonly storeGeneration: number;
  readonly revision: number;
  readonly bytes: Uint8Array | undefined;
}

export class ConvertedCache {
  readonly cache: TypeCache;
  readonly #unsubscribe: () => void;
  readonly #broken = Promise.withResolvers<never>();
  #pending: ChangeEvent[] = [];
  #isReloadDue = true;
  #isConverting = false;
  #loaded: Promise<void> | undefined;

  /**
   * `onBroken` is called when a conversion fails or the type's definition changes. The cache is no longer updated after
   * that.
   */
  constructor(
    private readonly stored: ResourceCache,
    private readonly version: VersionConverter,
    dependencies: TypeCacheDependencies,
    private readonly onBroken: (cache: ResourceCache) => void,
  ) {
    const freshness = { fresh: () => this.#fresh() };
    this.cache = new TypeCache(version.definition, {
      ...dependencies,
      store: this.#wrapStore(dependencies.store),
      freshness,
    });
    this.#broken.promise.catch(() => {});
    this.#unsubscribe = stored.subscribe((changes, isReload) => {
      if (isReload) this.#isReloadDue = true;
      else this.#pending.push(...changes);
      void this.#convertPending();
    });
  }

  /** Resolves once all objects are converted. */
  async load(): Promise<TypeCache> {
    void this.#convertPending();
    this.#loaded ??= this.#fresh();
    try {
      await this.#loaded;
    } catch (error) {
      this.#loaded = undefined; // The conversion continues, so a later call may find it finished.
      throw error;
    }
    return this.cache;
  }

  /** Stops updating the cache and fails pending reads with `error`. May be called more than once. */
  close(error: Error = new ServiceUnavailableError(`the definition of ${this.cache.type} has just changed`)): void {
    this.#unsubscribe();
    this.#broken.reject(error);
    this.onBroken(this.cache);
    this.cache.dropChanges();
  }

  async #fresh(): Promise<void> {
    await this.stored.fresh();
    const { revision, storeGeneration } = this.stored;
    // A new store generation that has no commits yet produces no change event.
    if (this.cache.storeGeneration < storeGeneration && !this.#isConverting) {
      this.#isReloadDue = true;
      void this.#convertPending();
    }
    const reached = this.cache.reached(revision, limits.conversionMs, storeGeneration);
    if (!(await Promise.race([reached, this.#broken.promise])))
      throw new ServiceUnavailableError(`timed out converting ${this.cache.type}`);
  }

  async #convertPending(): Promise<void> {
    if (this.#isConverting) return;
    this.#isConverting = true;
    try {
      while (this.#isReloadDue || this.#pending.length > 0) {
        if (this.#isReloadDue) await this.#reload();
        else await this.#applyPending();
      }
    } catch (error) {
      this.close(error as Error);
    } finally {
      this.#isConverting = false;
    }
  }

  async #reload(): Promise<void> {
    this.#isReloadDue = false;
    this.#pending = [];
    await this.cache.load(this.stored.storeGeneration);
  }

  async #applyPending(): Promise<void> {
    const { cache } = this;
    const changes = this.#pending.splice(0, batchMax).filter(({ revision }) => revision > cache.revision);
    const objects = await this.#convert(changes.map(({ entry }) => entry?.object));
    if (this.#isReloadDue || changes.length === 0) return;
    cache.applyCommits(changes.map((change, i) => toCommitted(change, objects[i])));
  }

  /** Converts the objects, leaving undefined elements in place. */
  async #convert(objects: readonly (KubeObject | undefined)[]): Promise<(KubeObject | undefined)[]> {
    const given = objects.filter((object) => object !== undefined);
    const converted = given.length > 0 ? await this.version.convert(given) : given;
    let next = 0;
    return objects.map((object) => object && converted[next++]);
  }

  /** Wraps the store, so that reads return objects in this version. */
  #wrapStore(store: StoreReads): StoreReads {
    const converted = <R extends Row>(rows: readonly R[]) => this.#convertRows(rows);
    return {
      newest: (types) => store.newest(types),
      generations: (type) => store.generations(type),
      async *load(type) {
        for await (const page of store.load(type)) yield await converted(page);
      },
      async readLog(type, from, entriesMax) {
        const read = await store.readLog(type, from, entriesMax);
        return read.kind === 'entries' ? { ...read, entries: await converted(read.entries) } : read;
      },
      async readPast(type, at, from, entriesMax) {
        const read = await store.readPast(type, at, from, entriesMax);
        return read.kind === 'states' ? { ...read, states: await converted(read.states) } : read;
      },
    };
  }

  async #convertRows<R extends Row>(rows: readonly R[]): Promise<R[]> {
    const objects = await this.#convert(rows.map(objectOf));
    return rows.map((row, i) => ({
      ...row,
      bytes: objects[i] && encodeCanonical(objects[i], readManagedFields(row.bytes!)),
    }));
  }
}

function objectOf({ bytes, storeGeneration, revision }: Row): KubeObject | undefined {
  if (!bytes) return undefined;
  const object = parseCanonical(bytes);
  object.metadata.resourceVersion = resourceVersionOf(storeGeneration, revision);
  return object;
}

function toCommitted(
  { kind, storeGeneration, revision, key, entry }: ChangeEvent,
  object: KubeObject | undefined,
): Committed {
  const write = kind === 'deleted' ? 'delete' : kind === 'marker' ? 'marker' : 'put';
  const bytes = object && encodeCanonical(object, entry && readManagedFields(entry.bytes));
  return { kind: write, storeGeneration, revision, key: kind === 'marker' ? undefined : key, bytes, object };
}
