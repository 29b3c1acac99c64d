/**
 * The recent changes of a type, oldest first, bounded by count, size and age. Watches resume from them, and lists at an
 * earlier revision are reconstructed from them.
 */
import { SlabEntry } from './cache-entry.js';
import type { ChangeEvent } from './change.js';
import type { CacheEntry } from './resource-cache.js';
import type { BudgetedWindow, WindowBudget } from './window-budget.js';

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

export class ChangeWindow implements BudgetedWindow {
  /** Elements before `#first` are evicted. The array is only compacted occasionally. */
  #changes: WindowedChange[] = [];
  #first = 0;
  #bytes = 0;
  /** The newest revision at each of the last sweeps, oldest first. */
  #swept: number[] = [];
  /** The expired markers that directly precede the held changes. A watch of a quiet type resumes across them. */
  #quiet: { readonly count: number; readonly last: WindowedChange } | undefined;

  constructor(
    private readonly changesMax: number,
    private readonly bytesMax: number,
    private readonly budget?: WindowBudget,
  ) {}

  get bytes(): number {
    return this.#bytes;
  }

  push(change: WindowedChange): void {
    if (this.changesMax === 0) return;
    this.#changes.push(change);
    const bytes = sizeOf(change);
    this.#bytes += bytes;
    this.budget?.charge(this, bytes);
    while (this.#changes.length - this.#first > this.changesMax || this.#bytes > this.bytesMax) this.#dropOldest();
  }

  /**
   * Returns the changes after `revision`, or undefined if any of them were evicted. `newest` is the type's latest
   * revision. Of a run of expired markers, only the last is returned.
   */
  since(revision: number, newest: number): readonly WindowedChange[] | undefined {
    const wanted = newest - revision;
    if (wanted <= 0) return [];
    const held = this.#changes.length - this.#first;
    if (wanted <= held) return this.#changes.slice(this.#changes.length - wanted);
    const quiet = this.#quiet;
    return quiet && wanted <= held + quiet.count ? [quiet.last, ...this.#changes.slice(this.#first)] : undefined;
  }

  shrinkTo(bytes: number): void {
    while (this.#bytes > bytes) this.#dropOldest();
  }

  age(sweeps: number): void {
    if (this.#swept.push(this.#changes.at(-1)?.revision ?? 0) <= sweeps) return;
    const expired = this.#swept.shift()!;
    for (let last = this.#changes[this.#first]; last && last.revision <= expired; last = this.#changes[this.#first]) {
      const count = (this.#quiet?.count ?? 0) + 1;
      this.#dropOldest();
      if (last.kind === 'marker') this.#quiet = { count, last };
    }
    if (this.#first > 0) this.#compact();
  }

  clear(): void {
    this.shrinkTo(0);
    this.#swept = [];
    this.#quiet = undefined;
  }

  #dropOldest(): void {
    const bytes = sizeOf(this.#changes[this.#first]!);
    this.#bytes -= bytes;
    this.budget?.refund(this, bytes);
    this.#quiet = undefined;
    this.#changes[this.#first++] = DROPPED;
    if (this.#first >= 1024 && this.#first >= this.#changes.length / 2) this.#compact();
  }

  #compact(): void {
    this.#changes = this.#changes.slice(this.#first);
    this.#first = 0;
  }
}

const sizeOf = ({ entry }: WindowedChange): number => (entry ? Math.max(2_048, lengthOf(entry)) : 64);

/** Reading the bytes of an unloaded entry would fetch them from the store. */
const lengthOf = (entry: CacheEntry): number => (entry instanceof SlabEntry ? entry.length : entry.bytes.length);
