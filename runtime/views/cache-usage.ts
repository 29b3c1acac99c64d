/** Decides when a process stops following a type. See docs/concepts/protocol.md, Caches on demand. */
import { cache as limits } from '../../schemas/limits.js';

interface Progress {
  readonly revision: number;
  readonly size: number;
}

/**
 * A cache that clients have read is kept until following it has cost as much as loading it again: about one change per
 * object. Opening and releasing can therefore never cost much more than following all the time.
 */
export class CacheUsage {
  /** Whether a component keeps a reference to the cache for the life of the process. */
  isPinned = false;
  /** Open views, open watches, and reads that are waiting for the cache. */
  holds = 0;
  /** The revision up to which the cache is kept for clients. */
  #keptUntil = 0;

  constructor(private readonly unreadChangesMin: number = limits.unreadChangesMin) {}

  /** In changes followed. */
  reloadCost({ size }: Progress): number {
    return Math.max(this.unreadChangesMin, size);
  }

  /** Records a list or a watch. */
  markRead(cache: Progress): void {
    this.#keptUntil = cache.revision + this.reloadCost(cache);
  }

  /** Records a get, which the cache makes cheaper by as much as a few changes cost. */
  markGet(cache: Progress): void {
    // One object is no reason to follow a large type for long.
    this.#keptUntil ||= cache.revision + this.unreadChangesMin;
    const keptUntil = this.#keptUntil + limits.changesPerGet;
    this.#keptUntil = Math.min(keptUntil, cache.revision + this.reloadCost(cache));
  }

  isWanted(cache: Progress): boolean {
    return this.isPinned || cache.revision < this.#keptUntil;
  }
}
