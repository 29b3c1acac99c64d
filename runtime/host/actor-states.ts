/**
 * The port through which resource actors read and update their state. In embedded mode it is the type's cache. In
 * cluster mode it is loaded per shard with each claim (owned-states.ts).
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { CacheEntry } from '../views/resource-cache.js';
import type { Committed } from '../views/type-cache.js';

/** An object that is only in the store. */
export interface ReleasedState {
  readonly createdMs: number;
  /** Resolves with undefined if it has been deleted since. Rejects if the store is unavailable. */
  read(): Promise<CacheEntry | undefined>;
}

export interface ActorStates {
  readonly type: string;
  readonly definition: KindDefinition;
  /** The number of objects, as far as they are loaded. */
  readonly size?: number;

  /** Returns the object as last committed, if it is in memory. */
  get(key: ObjectKey): CacheEntry | undefined;

  /** Returns all objects that are in memory. */
  entries(): Iterable<CacheEntry>;

  /** Applies commits in revision order. Returns the entry for each commit; for a delete, that is the deleted object. */
  applyCommits(commits: readonly Committed[]): readonly (CacheEntry | undefined)[];

  /**
   * Reads a single key that has not been loaded yet. Returns undefined if `get` is already accurate for the key. Absent
   * if all objects are always in memory.
   */
  loadIfMissing?(key: ObjectKey): Promise<void> | undefined;

  /** Rereads a key whose state in memory no longer matches the store. */
  reload?(key: ObjectKey): Promise<void>;

  /** Called when an actor has no more messages. The states may then leave its object to the store. */
  release?(key: ObjectKey): void;

  /** Returns the objects that `entries` omits for that reason. */
  released?(): Iterable<ReleasedState>;
}
