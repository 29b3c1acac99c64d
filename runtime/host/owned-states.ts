/**
 * The states of one shard's actors, for the duration of one claim. While the shard is loading, a message for a key that
 * has not arrived yet reads that key separately. No other host can write to the shard once it is claimed, so the first
 * value wins: a loaded page never replaces what a message has read or written in the meantime.
 *
 * An Event is in memory only while its actor has messages, because most Events get none between creation and expiry.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { encodedCreationMs } from '../../schemas/meta/encoded-creation-time.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { SnapshotStore, StoredSnapshot } from '../snapshots/snapshot-store.js';
import type { StorePart } from '../snapshots/store-part.js';
import type { ParsedRing } from '../views/parsed-ring.js';
import type { CacheEntry, ResourceCache } from '../views/resource-cache.js';
import type { Committed } from '../views/type-cache.js';
import type { ActorStates, ReleasedState } from './actor-states.js';
import { OwnedEntry, type OwnedState } from './owned-entry.js';

export interface OwnedStatesDependencies {
  readonly store: SnapshotStore;
  readonly parsed: ParsedRing;
  /** Returns this process's cache of the type, if there is one. Its entries are shared to avoid a second copy. */
  readonly view: (type: string) => ResourceCache | undefined;
}

/** All that is kept of a released object. V8 stores a whole number of seconds without an allocation. */
type CreationSeconds = number;

export class OwnedStates implements ActorStates {
  readonly type: string;
  /** While the shard is loading, null marks a key that is known not to exist. */
  readonly #entries = new Map<ObjectKey, CacheEntry | CreationSeconds | null>();
  readonly #releases: boolean;
  #isLoaded = false;

  constructor(
    public definition: KindDefinition,
    private readonly dependencies: OwnedStatesDependencies,
  ) {
    this.type = definition.type;
    this.#releases = this.type === 'events';
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: ObjectKey): CacheEntry | undefined {
    const held = this.#entries.get(key);
    return held === null || typeof held === 'number' ? undefined : held;
  }

  /** Whether `get` is accurate for the key. */
  isInMemory(key: ObjectKey): boolean {
    const held = this.#entries.get(key);
    return held === undefined ? this.#isLoaded : typeof held !== 'number';
  }

  *entries(): Iterable<CacheEntry> {
    for (const entry of this.#entries.values()) if (entry && typeof entry !== 'number') yield entry;
  }

  release(key: ObjectKey): void {
    const entry = this.#releases ? this.get(key) : undefined;
    if (entry) this.#entries.set(key, creationSecondsOf(entry.bytes));
  }

  *released(): Iterable<ReleasedState> {
    for (const [key, held] of this.#entries)
      if (typeof held === 'number') yield { createdMs: held * 1_000, read: () => this.#fetch(key) };
  }

  loadIfMissing(key: ObjectKey): Promise<void> | undefined {
    return this.isInMemory(key) ? undefined : this.#read(key);
  }

  reload(key: ObjectKey): Promise<void> {
    this.#entries.delete(key);
    return this.#read(key);
  }

  async #read(key: ObjectKey): Promise<void> {
    const entry = await this.#fetch(key);
    if (this.#entries.has(key) && this.isInMemory(key)) return; // The shard load delivered the key first.
    if (entry) this.#entries.set(entry.key, entry);
    else this.#markAbsent(key);
  }

  async #fetch(key: ObjectKey): Promise<CacheEntry | undefined> {
    const snapshot = await this.dependencies.store.get(this.type, key);
    return snapshot ? this.#entryOf(snapshot) : undefined;
  }

  #markAbsent(key: ObjectKey): void {
    if (this.#isLoaded) this.#entries.delete(key);
    else this.#entries.set(key, null);
  }

  /** Adds a loaded snapshot, unless its key is already known. */
  addLoaded(snapshot: StoredSnapshot): void {
    if (this.#entries.has(snapshot.key)) return;
    this.#entries.set(snapshot.key, this.#releases ? creationSecondsOf(snapshot.bytes) : this.#entryOf(snapshot));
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
    if (isSameRevision(this.get(entry.key), entry)) this.#entries.set(entry.key, entry);
  }

  applyCommits(commits: readonly Committed[]): readonly (CacheEntry | undefined)[] {
    return commits.map((commit) => {
      if (commit.kind === 'marker') return undefined;
      const { storeGeneration, revision, object } = commit;
      const entry = this.#entry({ key: commit.key!, storeGeneration, revision, bytes: commit.bytes! }, object);
      if (commit.kind === 'put') this.#entries.set(entry.key, entry);
      else this.#markAbsent(entry.key);
      return entry;
    });
  }

  /** Returns the cache's entry if that has the same revision. */
  #entryOf(snapshot: StoredSnapshot): CacheEntry {
    const shared = this.dependencies.view(this.type)?.get(snapshot.key);
    return isSameRevision(shared, snapshot) ? shared : this.#entry(snapshot);
  }

  #entry(state: OwnedState, object?: Committed['object']): OwnedEntry {
    return new OwnedEntry(state, this.definition, this.dependencies.parsed, object);
  }
}

const creationSecondsOf = (bytes: Uint8Array): CreationSeconds => Math.floor(encodedCreationMs(bytes) / 1_000);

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
