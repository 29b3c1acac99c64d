/** Tracks how close Redis is to maxmemory. Near the limit, only writes that do not grow the data are accepted. */
import type { Clock } from '../../process/clock.js';
import type { Logger } from '../../process/logger.js';
import { StoreAwayError, type StoreType } from '../snapshot-store.js';
import type { ServerFacts } from './server-facts.js';

/**
 * The fraction of maxmemory above which creates and growing updates are rejected. The rest is reserved for updates and
 * deletes, which can free memory.
 */
const TIGHT_SHARE = 0.9;
const SAY_EVERY_MS = 10_000;

export class MemoryWatch {
  #tight = false;
  #unfit: string | undefined;
  readonly #saidAtMs = new Map<StoreType, number>();

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  get tight(): boolean {
    return this.#tight;
  }

  tell({ usedBytes, maxBytes, policy }: ServerFacts): void {
    this.#tight = maxBytes > 0 && usedBytes >= maxBytes * TIGHT_SHARE;
    const unfit = policy === 'noeviction' ? undefined : `its maxmemory-policy is now ${policy}: set \`noeviction\``;
    if (unfit !== undefined && unfit !== this.#unfit) this.logger.error({ reason: unfit }, 'Redis may drop objects');
    this.#unfit = unfit;
  }

  /**
   * Records that Redis rejected a write for lack of memory. Memory counts as low until the next probe shows otherwise.
   */
  full(): void {
    this.#tight = true;
  }

  /** Throws StoreAwayError while the server has an eviction policy that could drop data. */
  admit(): void {
    if (this.#unfit !== undefined) throw new StoreAwayError(`Redis can't be written to: ${this.#unfit}`);
  }

  /** Logs that a write was rejected, at most once per type every ten seconds. */
  refused(type: StoreType): void {
    const nowMs = this.clock.monotonic();
    if (nowMs - (this.#saidAtMs.get(type) ?? -SAY_EVERY_MS) < SAY_EVERY_MS) return;
    this.#saidAtMs.set(type, nowMs);
    this.logger.error(
      { type },
      `Redis has used 90 % of its maxmemory: creates and growing updates of ${type} are refused; delete objects, or raise maxmemory`,
    );
  }
}
