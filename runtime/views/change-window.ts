/**
 * The recent changes of a type, oldest first, bounded by count and by size. Watches resume from them, and lists at an
 * earlier revision are reconstructed from them.
 */
import type { ChangeEvent } from './change.js';
import type { CacheEntry } from './resource-cache.js';

/** A change together with the entry that it replaced. */
export interface WindowedChange extends ChangeEvent {
  readonly before: CacheEntry | undefined;
}

/** Replaces an evicted change, whose entries would otherwise retain whole slabs. */
const DROPPED: WindowedChange = {
  kind: 'marker',
  storeGeneration: 0,
  revision: 0,
  key: '',
  entry: undefined,
  previous: undefined,
  before: undefined,
};

export class ChangeWindow {
  /** Elements before `#first` are evicted. The array is only compacted occasionally. */
  #changes: WindowedChange[] = [];
  #first = 0;
  #bytes = 0;

  constructor(
    private readonly changesMax: number,
    private readonly bytesMax: number,
  ) {}

  push(change: WindowedChange): void {
    if (this.changesMax === 0) return;
    this.#changes.push(change);
    this.#bytes += sizeOf(change);
    while (this.#changes.length - this.#first > this.changesMax || this.#bytes > this.bytesMax) this.#dropOldest();
  }

  /**
   * Returns the changes after `revision`, or undefined if any of them were evicted. `newest` is the type's latest
   * revision.
   */
  since(revision: number, newest: number): readonly WindowedChange[] | undefined {
    const wanted = newest - revision;
    if (wanted <= 0) return [];
    const held = this.#changes.length - this.#first;
    return wanted > held ? undefined : this.#changes.slice(this.#changes.length - wanted);
  }

  clear(): void {
    this.#changes = [];
    this.#first = 0;
    this.#bytes = 0;
  }

  #dropOldest(): void {
    this.#bytes -= sizeOf(this.#changes[this.#first]!);
    this.#changes[this.#first++] = DROPPED;
    if (this.#first < 1024 || this.#first < this.#changes.length / 2) return;
    this.#changes = this.#changes.slice(this.#first);
    this.#first = 0;
  }
}

const sizeOf = ({ entry }: WindowedChange): number => (entry ? Math.max(2_048, entry.bytes.length) : 64);
