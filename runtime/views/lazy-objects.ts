/**
 * Leaves the bytes of objects in the store's file until they are needed: after the scan at startup, and again once they
 * are idle. Few of 100,000 objects are needed soon, and most of the cost of copying them is page faults on fresh
 * memory. A writer must pin an entry before replacing it, so that the store has the bytes of each entry without them.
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
    for (const { key, storeGeneration, revision, bytes } of this.store.readWithNeighbours!(this.type, entry.key)) {
      const found = key === entry.key ? entry : this.entryOf(key);
      // The store may have accepted a write that the cache has not applied yet.
      const isSame = found?.revision === revision && found.storeGeneration === storeGeneration;
      if (isSame && !found.slab) found.storeBytes(bytes, this.arena);
    }
    if (!entry.slab)
      throw new ServiceUnavailableError(
        `failed to read ${this.type}/${entry.key}: it has just changed, or this process is shutting down`,
      );
  }

  /**
   * Drops the bytes of the current entries that were not read since the previous call, unless the type has fewer than
   * `typeBytesMin` in memory. Returns how many bytes were dropped.
   */
  unloadIdle(entries: Iterable<SlabEntry>, typeBytesMin: number): number {
    if (!this.store.readWithNeighbours || this.arena.liveBytes < typeBytesMin) return 0;
    let bytes = 0;
    for (const entry of entries) bytes += entry.unloadIfIdle(this.arena, this);
    return bytes;
  }
}
