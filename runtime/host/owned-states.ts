/**
 * The states of one shard's actors, for the duration of one claim. While the shard is loading, a message for a key that
 * has not arrived yet reads that key separately. No other host can write to the shard once it is claimed, so the first
 * value wins: a loaded page never replaces what a message has read or written in the meantime.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { SnapshotStore, StoredSnapshot } from '../snapshots/snapshot-store.js';
import type { StorePart } from '../snapshots/store-part.js';
import type { ParsedRing } from '../views/parsed-ring.js';
import type { CacheEntry, ResourceCache } from '../views/resource-cache.js';
import type { Committed } from '../views/type-cache.js';
import type { ActorStates } from './actor-states.js';
import { OwnedEntry, type OwnedState } from './owned-entry.js';

export interface OwnedStatesDependencies {
  readonly store: SnapshotStore;
  readonly parsed: ParsedRing;
  /** Returns this process's cache of the type, if there is one. Its entries are shared to avoid a second copy. */
  readonly view: (type: string) => ResourceCache | undefined;
}

export class OwnedStates implements ActorStates {
  readonly type: string;
  /** While the shard is loading, null marks a key that is known not to exist. */
  readonly #entries = new Map<ObjectKey, CacheEntry | null>();
  #isLoaded = false;

  constructor(
    public definition: KindDefinition,
    private readonly dependencies: OwnedStatesDependencies,
  ) {
    this.type = definition.type;
  }

  get size(): number {
    return this.#entries.size;
  }

  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  get(key: ObjectKey): CacheEntry | undefined {
    return this.#entries.get(key) ?? undefined;
  }

  *entries(): Iterable<CacheEntry> {
    for (const entry of this.#entries.values()) if (entry) yield entry;
  }

  loadIfMissing(key: ObjectKey): Promise<void> | undefined {
    return this.#isLoaded || this.#entries.has(key) ? undefined : this.#read(key);
  }

  reload(key: ObjectKey): Promise<void> {
    this.#entries.delete(key);
    return this.#read(key);
  }

  async #read(key: ObjectKey): Promise<void> {
    const snapshot = await this.dependencies.store.get(this.type, key);
    if (this.#entries.has(key)) return; // The shard load delivered the key first.
    if (snapshot) this.addLoaded(snapshot);
    else if (!this.#isLoaded) this.#entries.set(key, null);
  }

  /** Adds a loaded snapshot, unless its key is already known. */
  addLoaded(snapshot: StoredSnapshot): void {
    if (this.#entries.has(snapshot.key)) return;
    this.#entries.set(snapshot.key, this.#findShared(snapshot) ?? this.#entry(snapshot));
  }

  /** Like `addLoaded`, for an entry of a cache that has every commit from before the claim. */
  addCached(entry: CacheEntry): void {
    if (!this.#entries.has(entry.key)) this.#entries.set(entry.key, entry);
  }

  /** Marks the shard as fully loaded. */
  markLoaded(): void {
    this.#isLoaded = true;
    for (const [key, entry] of this.#entries) if (entry === null) this.#entries.delete(key);
  }

  /** Replaces the held entry with the cache's if both are the same revision, so that the bytes are kept only once. */
  share(entry: CacheEntry): void {
    if (isSameRevision(this.#entries.get(entry.key) ?? undefined, entry)) this.#entries.set(entry.key, entry);
  }

  applyCommits(commits: readonly Committed[]): readonly (CacheEntry | undefined)[] {
    return commits.map((commit) => {
      if (commit.kind === 'marker') return undefined;
      const { storeGeneration, revision, object } = commit;
      const entry = this.#entry({ key: commit.key!, storeGeneration, revision, bytes: commit.bytes! }, object);
      if (commit.kind === 'put') this.#entries.set(entry.key, entry);
      else if (this.#isLoaded) this.#entries.delete(entry.key);
      else this.#entries.set(entry.key, null);
      return entry;
    });
  }

  #findShared({ key, storeGeneration, revision }: StoredSnapshot): CacheEntry | undefined {
    const held = this.dependencies.view(this.type)?.get(key);
    return isSameRevision(held, { storeGeneration, revision }) ? held : undefined;
  }

  #entry(state: OwnedState, object?: Committed['object']): OwnedEntry {
    return new OwnedEntry(state, this.definition, this.dependencies.parsed, object);
  }
}

function isSameRevision(
  a: CacheEntry | undefined,
  b: { readonly storeGeneration: number; readonly revision: number },
): a is CacheEntry {
  return a !== undefined && a.revision === b.revision && a.storeGeneration === b.storeGeneration;
}

/**
 * Loads several shards of one type in a single pass. `slotOf` replaces the slots that are stored with the objects, and
 * `part` must then contain the shards' objects. Rejects if the store becomes unavailable.
 */
export async function loadShards(
  type: string,
  shards: ReadonlyMap<number, OwnedStates>,
  store: SnapshotStore,
  slotOf?: (key: ObjectKey) => number,
  part?: StorePart,
): Promise<void> {
  for await (const page of store.load(type, slotOf ? undefined : [...shards.keys()], part))
    for (const snapshot of page) shards.get(slotOf?.(snapshot.key) ?? snapshot.slot)?.addLoaded(snapshot);
  for (const states of shards.values()) states.markLoaded();
}

/** Like `loadShards`, from a cache that has the shards' objects. Throws ServiceUnavailableError. */
export async function loadShardsFromCache(
  cache: ResourceCache,
  shards: ReadonlyMap<number, OwnedStates>,
  slotOf: (key: ObjectKey) => number,
): Promise<void> {
  await cache.fresh();
  for (const entry of cache.list()) shards.get(slotOf(entry.key))?.addCached(entry);
  for (const states of shards.values()) states.markLoaded();
}
