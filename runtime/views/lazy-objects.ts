/**
 * Lazily loads the bytes of objects that were scanned at startup but left in the store's file. Few of 100,000 objects
 * are needed soon, and most of the cost of copying them is page faults on fresh memory. A writer must read an object
 * before changing it, so that the store still has the bytes of every entry that has not been fetched.
 */
import { ServiceUnavailableError } from '../../schemas/errors.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { StoreReads } from '../snapshots/snapshot-store.js';
import type { LazyByteSource, SlabEntry } from './cache-entry.js';
import type { SlabArena } from './slab-arena.js';

export class LazyObjects implements LazyByteSource {
  constructor(
    private readonly type: string,
    private readonly store: StoreReads,
    private readonly entryOf: (key: ObjectKey) => SlabEntry | undefined,
    private readonly arena: SlabArena,
  ) {}

  /** Loads the entry's bytes, and those of the objects stored next to it. */
  fetch(entry: SlabEntry): void {
    for (const { key, storeGeneration, bytes } of this.store.readWithNeighbours!(this.type, entry.key)) {
      const found = key === entry.key ? entry : this.entryOf(key);
      // Anything written since startup has a later store generation.
      if (found && !found.slab && found.storeGeneration === storeGeneration) found.storeBytes(bytes, this.arena);
    }
    if (!entry.slab)
      throw new ServiceUnavailableError(
        `failed to read ${this.type}/${entry.key}: it has just changed, or this process is shutting down`,
      );
  }
}
