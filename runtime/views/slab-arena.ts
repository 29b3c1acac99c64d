/**
 * A bump allocator for object bytes. It fills large buffers (slabs), so that 100,000 objects are only about a hundred
 * allocations for the garbage collector. Released bytes are counted but not reused. A slab is collected once nothing
 * references it, and `sparse` lists the slabs that are worth compacting.
 */
const slabBytes = 4 * 1024 * 1024;
/** Slabs start small and grow only with the live bytes, because most types have few objects, which may change often. */
const firstSlabBytes = 16 * 1024;
/** Limits slab growth to this fraction of the live bytes, because the current slab is never compacted. */
const newSlabShare = 1 / 16;
/** A slab is worth compacting if less than this fraction of it is live, so dead bytes add at most a third. */
const sparseShare = 0.75;
/** Each type has its own arena, and may waste this much. At least this much is released between two compactions. */
const compactedBytesMin = 64 * 1024;
/** A compaction may copy all live bytes, so this fraction of them must be released before it is due again. */
const turnoverShare = 0.25;
/** The most bytes moved by one compaction, which keeps the pause short. */
const movedBytesMax = 16 * 1024 * 1024;

export interface Slab {
  readonly buffer: Buffer;
  used: number;
  /** The number of bytes that belong to current entries. */
  live: number;
}

export class SlabArena {
  #current: Slab = newSlab(0);
  #full = new Set<Slab>();
  #bytesUntilTurnover = compactedBytesMin;

  get liveBytes(): number {
    return [...this.#full].reduce((sum, slab) => sum + slab.live, this.#current.live);
  }

  /** Whether enough has been released since the last compaction to justify another. */
  get hasTurnedOver(): boolean {
    return this.#bytesUntilTurnover <= 0;
  }

  markCompacted(): void {
    this.#bytesUntilTurnover = Math.max(compactedBytesMin, this.liveBytes * turnoverShare);
  }

  /** Reserves `length` bytes. They start at offset `used - length` of the returned slab. */
  reserve(length: number): Slab {
    if (this.#current.used + length > this.#current.buffer.length) this.#next(length);
    this.#current.used += length;
    this.#current.live += length;
    return this.#current;
  }

  /** Marks the bytes of an entry that is no longer current, or was unloaded, as dead. */
  release(slab: Slab, length: number): void {
    slab.live -= length;
    this.#bytesUntilTurnover -= length;
    if (slab.live === 0) this.#full.delete(slab);
  }

  /**
   * Returns the slabs to compact: those that are sparse, emptiest first, up to `movedBytesMax`. Returns none
   * unless the full slabs together are large and sparse too.
   */
  sparse(): ReadonlySet<Slab> {
    let total = 0;
    let live = 0;
    for (const slab of this.#full) {
      total += slab.buffer.length;
      live += slab.live;
    }
    if (total < compactedBytesMin || live > total * sparseShare) return new Set();
    const sparse = [...this.#full].filter((slab) => slab.live < slab.buffer.length * sparseShare);
    let moved = 0;
    return new Set(sparse.sort((a, b) => a.live - b.live).filter(({ live }) => (moved += live) <= movedBytesMax));
  }

  #next(length: number): void {
    const live = this.liveBytes;
    if (this.#current.live > 0) this.#full.add(this.#current);
    const grown = Math.min(slabBytes, this.#current.buffer.length * 2, Math.ceil(live * newSlabShare));
    this.#current = newSlab(Math.max(length, grown, firstSlabBytes));
  }
}

function newSlab(length: number): Slab {
  return { buffer: Buffer.allocUnsafeSlow(length), used: 0, live: 0 };
}
