/** Tracks how close Redis is to maxmemory. Near the limit, only writes that do not grow the data are accepted. */
import type { Clock } from '../../process/clock.js';
import type { Logger } from '../../process/logger.js';
import { StoreUnavailableError, type StoreType } from '../snapshot-store.js';
import type { ServerInfo } from './server-info.js';

/**
 * The fraction of maxmemory above which creates and growing updates are rejected. The rest is reserved for updates and
 * deletes, which can free memory.
 */
const LOW_MEMORY_SHARE = 0.9;
const LOG_EVERY_MS = 10_000;

export class MemoryWatch {
  #isLow = false;
  #policyProblem: string | undefined;
  readonly #loggedAtMs = new Map<StoreType, number>();

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  get isLow(): boolean {
    return this.#isLow;
  }

  update({ usedBytes, maxBytes, policy }: ServerInfo): void {
    this.#isLow = maxBytes > 0 && usedBytes >= maxBytes * LOW_MEMORY_SHARE;
    const policyProblem =
      policy === 'noeviction' ? undefined : `its maxmemory-policy is now ${policy}: set \`noeviction\``;
    if (policyProblem !== undefined && policyProblem !== this.#policyProblem)
      this.logger.error({ reason: policyProblem }, 'Redis may evict objects');
    this.#policyProblem = policyProblem;
  }

  /**
   * Records that Redis rejected a write for lack of memory. Memory counts as low until the next probe shows otherwise.
   */
  markLow(): void {
    this.#isLow = true;
  }

  /** Throws StoreUnavailableError while the server has an eviction policy that could drop data. */
  assertWritable(): void {
    if (this.#policyProblem !== undefined)
      throw new StoreUnavailableError(`refusing to write to Redis: ${this.#policyProblem}`);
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
