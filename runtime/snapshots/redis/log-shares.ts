/** Divides memory among the types' change logs, so that together they use at most a quarter of Redis' maxmemory. */
import type { StoreType } from '../snapshot-store.js';

const LOGS_SHARE = 0.25;

export class LogShares {
  readonly #bytes = new Map<StoreType, number>();
  #total = 0;
  /** The server's maxmemory, or 0 if it has no limit. */
  maxMemoryBytes = 0;

  constructor(private readonly logBytesMax: number) {}

  /** Records the current size of a type's log. */
  recordSize(type: StoreType, bytes: number): void {
    this.#total += bytes - (this.#bytes.get(type) ?? 0);
    this.#bytes.set(type, bytes);
  }

  /**
   * Returns the size limit for each log. If the total is over budget, the largest logs shrink and small ones are
   * unaffected.
   */
  bytesMax(): number {
    let left = this.maxMemoryBytes * LOGS_SHARE;
    if (left === 0 || this.#total <= left) return this.logBytesMax;
    const sizes = [...this.#bytes.values()].sort((a, b) => a - b);
    for (const [i, bytes] of sizes.entries()) {
      const level = left / (sizes.length - i);
      if (bytes > level) return Math.floor(Math.min(this.logBytesMax, level));
      left -= bytes;
    }
    return this.logBytesMax;
  }
}
