/** Tracks how close Redis is to maxmemory. Near the limit, only writes that do not grow the data are accepted. */
import type { Clock } from '../../process/clock.js';
import type { Logger } from '../../process/logger.js';
import type { StoreType } from '../snapshot-store.js';
import type { ServerInfo } from './server-info.js';

/**
 * The fraction of maxmemory above which creates and growing updates are rejected. The rest is reserved for updates and
 * deletes, which can free memory.
 */
const LOW_MEMORY_SHARE = 0.9;
const LOG_EVERY_MS = 10_000;

export class MemoryWatch {
  #isLow = false;
  readonly #loggedAtMs = new Map<StoreType, number>();

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  get isLow(): boolean {
    return this.#isLow;
  }

  update({ usedBytes, maxBytes }: ServerInfo): void {
    this.#isLow = maxBytes > 0 && usedBytes >= maxBytes * LOW_MEMORY_SHARE;
  }

  /**
   * Records that Redis rejected a write for lack of memory. Memory counts as low until the next probe shows otherwise.
   */
  markLow(): void {
    this.#isLow = true;
  }

  /** Logs that a write was rejected, at most once per type every ten seconds. */
  logRejection(type: StoreType): void {
    const nowMs = this.clock.monotonic();
    if (nowMs - (this.#loggedAtMs.get(type) ?? -LOG_EVERY_MS) < LOG_EVERY_MS) return;
    this.#loggedAtMs.set(type, nowMs);
    this.logger.error(
      { type },
      `Redis has used 90 % of its maxmemory: creates and growing updates of ${type} are rejected; delete objects, or increase maxmemory`,
    );
  }
}
