/**
 * Loads a consistent copy of a type: it reads the latest revision, then the snapshots in pages, then the change log
 * from that revision on.
 */
import type { ObjectKey } from '../../schemas/meta/object.js';
import {
  type GenerationRecord,
  type LogEntry,
  type StoredSnapshot,
  type StoreReads,
  StoreUnusableError,
} from '../snapshots/snapshot-store.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import type { LazyByteSource, SlabEntry } from './cache-entry.js';
import type { EntryFactory } from './entry-factory.js';
import type { Position } from './lineage.js';
import { assertAvailable } from './newest-reader.js';

/** A type's objects as of `revision`. */
export interface LoadedType {
  readonly entries: Map<ObjectKey, SlabEntry>;
  readonly storeGeneration: number;
  readonly revision: number;
  readonly generations: readonly GenerationRecord[];
}

/**
 * The store is reachable, but it is not the server process that the type was written to, and needs a generation bump.
 */
export class GenerationBumpPendingError extends ServiceUnavailableError {
  constructor(type: string) {
    super(`the store was restarted or restored, and no host has recovered ${type} yet`);
  }
}

const logPageEntries = 1_000;
const triesMax = 3;

/**
 * Loads a type. If the store supports it, object bytes stay there and are fetched lazily through `lazySource`. Entries
 * in `existing` that are still current are reused. Throws GenerationBumpPendingError, or ServiceUnavailableError if the
 * store is behind `minimum`.
 */
export async function loadType(
  type: string,
  store: StoreReads,
  factory: EntryFactory,
  lazySource: LazyByteSource,
  existing: ReadonlyMap<ObjectKey, SlabEntry>,
  minimum: Position,
): Promise<LoadedType> {
  for (let tries = 1; ; tries++) {
    const load = new TypeLoad(type, store, factory, lazySource, existing);
    try {
      const loaded = await load.run();
      if (loaded && isBefore(loaded, minimum))
        throw new ServiceUnavailableError(`the store returned stale data for ${type}`);
      if (loaded) return loaded;
      load.discard();
    } catch (error) {
      load.discard();
      throw error;
    }
    if (tries === triesMax) throw new ServiceUnavailableError(`${type} changes too fast to be loaded`);
  }
}

/**
 * Detects a stale server or a lagging replica. Generations are compared first, because a later one may start at a lower
 * revision.
 */
const isBefore = (loaded: Position, minimum: Position): boolean =>
  loaded.storeGeneration < minimum.storeGeneration ||
  (loaded.storeGeneration === minimum.storeGeneration && loaded.revision < minimum.revision);

class TypeLoad {
  readonly #entries = new Map<ObjectKey, SlabEntry>();
  /**
   * The highest revision among the snapshots. The log must be read at least this far for the result to be consistent.
   */
  #highest = 0;
  #revision = 0;

  constructor(
    private readonly type: string,
    private readonly store: StoreReads,
    private readonly factory: EntryFactory,
    private readonly lazySource: LazyByteSource,
    private readonly existing: ReadonlyMap<ObjectKey, SlabEntry>,
  ) {}

  /** Returns undefined if the store changed during the load in a way that requires starting over. */
  async run(): Promise<LoadedType | undefined> {
    const { type, store } = this;
    const before = await this.#newest();
    this.#revision = before.revision;
    if (!store.scan?.(type, (snapshot) => this.#addLazy(snapshot)))
      for await (const page of store.load(type)) for (const snapshot of page) this.#addSnapshot(snapshot);
    if (!(await this.#followLog(before.storeGeneration))) return undefined;
    // If the generation was bumped during the load, the data may belong to a lost history.
    const generations = await store.generations(type);
    const after = await this.#newest();
    if (after.storeGeneration !== before.storeGeneration || after.runId !== before.runId) return undefined;
    const { storeGeneration } = before;
    return { entries: this.#entries, storeGeneration, revision: this.#revision, generations };
  }

  discard(): void {
    for (const entry of this.#entries.values()) this.#release(entry);
  }

  async #newest() {
    const newest = (await this.store.newest([this.type])).get(this.type);
    if (newest && assertAvailable(newest).raiseDue) throw new GenerationBumpPendingError(this.type);
    return newest ?? { runId: '', storeGeneration: 0, revision: 0 };
  }

  /** Adds an entry without copying its bytes. Used only for a type's first load, in which no key appears twice. */
  #addLazy(snapshot: StoredSnapshot): void {
    this.#entries.set(snapshot.key, this.factory.fromSnapshot(snapshot, this.lazySource));
  }

  #addSnapshot(snapshot: StoredSnapshot): void {
    const { key, storeGeneration, revision } = snapshot;
    const known = this.existing.get(key);
    const isSame = known?.revision === revision && known.storeGeneration === storeGeneration;
    this.#set(
      key,
      isSame && this.factory.isSameForm(known, snapshot.bytes) ? known : this.factory.fromSnapshot(snapshot),
    );
    this.#highest = Math.max(this.#highest, revision);
  }

  /**
   * Applies the change log. Returns false if it no longer reaches back to the start of the load, ends too early, or
   * contains a later generation.
   */
  async #followLog(storeGeneration: number): Promise<boolean> {
    for (let upTo = this.#highest; ;) {
      const read = await this.store.readLog(this.type, this.#revision, logPageEntries);
      if (read.kind === 'behind') return false;
      upTo = Math.max(upTo, read.newest);
      for (const entry of read.entries) {
        if (entry.storeGeneration > storeGeneration) return false;
        this.#apply(entry);
      }
      if (this.#revision >= upTo) return true;
      if (read.entries.length === 0) return false;
    }
  }

  /** Applies a log entry, unless the key is already at that revision or a later one. */
  #apply({ kind, key, bytes, storeGeneration, revision }: LogEntry): void {
    this.#revision = revision;
    if (key === undefined || (this.#entries.get(key)?.revision ?? 0) >= revision) return;
    if (kind === 'put') {
      if (!bytes)
        throw new StoreUnusableError(`the change log of ${this.type} is missing the object of revision ${revision}`);
      this.#set(key, this.factory.fromSnapshot({ key, bytes, storeGeneration, revision }));
    } else this.#set(key, undefined);
  }

  #set(key: ObjectKey, entry: SlabEntry | undefined): void {
    const before = this.#entries.get(key);
    if (before) this.#release(before);
    if (entry) this.#entries.set(key, entry);
    else this.#entries.delete(key);
  }

  #release(entry: SlabEntry): void {
    if (this.existing.get(entry.key) !== entry) this.factory.release(entry);
  }
}
