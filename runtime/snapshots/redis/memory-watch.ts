/** Tracks how close Redis is to maxmemory. Near the limit, writes may grow the data only slightly. */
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

/**
 * How much an update may grow an object while memory is low. Deletions wait for such updates of other objects: a lower
 * replica count, a Job's status, a volume's phase.
 */
export const LOW_MEMORY_GROWTH_BYTES_MAX = 4_096;

export const isLowOnMemory = ({ usedBytes, maxBytes }: ServerInfo): boolean =>
  maxBytes > 0 && usedBytes >= maxBytes * LOW_MEMORY_SHARE;

export class MemoryWatch {
  #isLow = false;
  #isExhausted = false;
  readonly #loggedAtMs = new Map<StoreType, number>();

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  get isLow(): boolean {
    return this.#isLow;
  }

  /** Whether Redis is above maxmemory, and so runs only the scripts that are allowed there. */
  get isExhausted(): boolean {
    return this.#isExhausted;
  }

  update(info: ServerInfo): void {
    this.#isLow = isLowOnMemory(info);
    this.#isExhausted = this.#isLow && info.usedBytes >= info.maxBytes;
  }

  /**
   * Records that Redis rejected a write for lack of memory. That holds until the next probe shows otherwise.
   */
  markExhausted(): void {
    this.#isExhausted = true;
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
