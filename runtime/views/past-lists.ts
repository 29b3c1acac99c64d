/**
 * Supports lists at an earlier revision, including continued lists, when the changes since then are no longer in
 * memory, as after a restart. The old states are read from the change log and cached for a while, because most such
 * lists have more pages.
 */
import { pastLists as limits } from '../../schemas/limits.js';
import type { ObjectKey } from '../../schemas/meta/object.js';
import type { Clock } from '../process/clock.js';
import type { CacheEntry } from './resource-cache.js';

/** The memory overhead of an entry, in addition to its bytes. */
const ENTRY_BYTES = 300;

/**
 * The states at `revision` of a type's objects that have changed since. An object that did not exist maps to undefined.
 */
export class PastList {
  readonly states = new Map<ObjectKey, CacheEntry | undefined>();
  /** The revision up to which the change log has been read. */
  upTo: number;
  bytes = 0;
  usedMs = 0;
  /** True once the cache was reloaded, because its history may have changed. */
  isInvalid = false;
  #reading: Promise<boolean> | undefined;

  constructor(
    /** The cache that this list belongs to. */
    readonly cache: object,
    readonly revision: number,
  ) {
    this.upTo = revision;
  }

  /** Records an object's earlier state. Only the first state per key is kept. */
  add(key: ObjectKey, state: CacheEntry | undefined): void {
    if (this.states.has(key)) return;
    this.states.set(key, state);
    this.bytes += ENTRY_BYTES + (state?.bytes.length ?? 0);
  }

  /** Runs `read`, unless a read is already in progress; concurrent callers share it. */
  readOnce(read: () => Promise<boolean>): Promise<boolean> {
    this.#reading ??= read().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }
}

/** A bounded LRU cache of the past lists of all types in a process. */
export class PastLists {
  /** Ordered from least to most recently used. */
  #lists: PastList[] = [];
  /** Whether a sweep for unused lists is scheduled. */
  #isSweepScheduled = false;

  constructor(private readonly clock: Clock) {}

  /** Returns the list for this cache and revision, creating an empty one if necessary. */
  of(cache: object, revision: number): PastList {
    const found = this.#lists.find((past) => past.cache === cache && past.revision === revision);
    const past = found ?? new PastList(cache, revision);
    past.usedMs = this.clock.monotonic();
    this.#lists = [...this.#lists.filter((other) => other !== past), past].slice(-limits.listsMax);
    this.#scheduleSweep();
    return past;
  }

  /** Evicts lists after `past` has grown. Returns false if `past` alone exceeds the limit. */
  evictToFit(past: PastList): boolean {
    while (this.#bytes() > limits.bytesMax && this.#lists.length > 0) this.#lists.shift();
    return past.bytes <= limits.bytesMax;
  }

  #bytes(): number {
    return this.#lists.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Invalidates the lists of a cache that was reloaded, because its history may have changed. */
  invalidate(cache: object): void {
    for (const past of this.#lists) if (past.cache === cache) past.isInvalid = true;
    if (this.#lists.length > 0) this.#lists = this.#lists.filter(({ isInvalid }) => !isInvalid);
  }

  #scheduleSweep(): void {
    if (this.#isSweepScheduled || this.#lists.length === 0) return;
    this.#isSweepScheduled = true;
    this.clock.after(limits.cacheTtlMs, () => this.#evictUnused());
  }

  #evictUnused(): void {
    const sinceMs = this.clock.monotonic() - limits.cacheTtlMs;
    this.#lists = this.#lists.filter(({ usedMs }) => usedMs > sinceMs);
    this.#isSweepScheduled = false;
    this.#scheduleSweep();
  }
}
