/**
 * Waits for all configured replicas to confirm each write. After a timeout, writes are rejected until the replicas have
 * caught up.
 */
import type { Clock } from '../../process/clock.js';
import type { Followed } from '../../process/followed-file.js';
import type { Logger } from '../../process/logger.js';
import { SystemTurn } from '../../process/turn.js';
import { StoreUnavailableError, UnknownOutcomeError } from '../snapshot-store.js';
import type { Durability } from './durability.js';
import type { RedisLink } from './redis-link.js';
import type { StoreRoute } from './store-route.js';

const CONFIRM_MAX_MS = 2_000;
const RECHECK_MS = 500;

export class Replicas {
  readonly #configured: number;
  readonly #waitMs: number;
  #pendingWait: Promise<unknown> | undefined;
  readonly #turn = new SystemTurn();
  #behind = false;
  #closed = false;

  constructor(
    durability: Durability,
    private readonly link: RedisLink,
    private readonly clock: Clock,
    private readonly logger: Logger,
    private readonly route?: Followed<StoreRoute>,
  ) {
    const replicated = durability.level === 'replicated' ? durability : undefined;
    this.#configured = replicated?.replicas ?? 0;
    this.#waitMs = replicated?.confirmMaxMs ?? CONFIRM_MAX_MS;
  }

  get #count(): number {
    return Math.max(this.#configured, this.route?.current.replicas ?? 0);
  }

  /** A process that only reads learns this from the server's INFO. */
  get areMissing(): boolean {
    return this.#behind || (this.link.info?.goodReplicas ?? this.#count) < this.#count;
  }

  close(): void {
    this.#closed = true;
  }

  /**
   * Call this right after sending a write. Resolves with the number of replicas that confirmed it. The writes of one
   * event-loop turn share a WAIT: one per write would serialize them on replication, and a host that reclaims its
   * shards writes to a hundred types.
   */
  waitForReplication(): Promise<unknown> | undefined {
    if (this.#count === 0) return undefined;
    this.#pendingWait ??= new Promise((resolve, reject) => {
      // WAIT covers only writes on its own connection. A connection lost during this turn is not replaced this soon.
      this.#turn.afterThisTurn(() => {
        this.#pendingWait = undefined;
        // The write was already sent, so its outcome is unknown even if the WAIT was never sent.
        const unknown = (error: Error) =>
          reject(new UnknownOutcomeError(`no replica confirmed the write: ${error.message}`));
        this.link.call('WAIT', this.#count, this.#waitMs).then(resolve, unknown);
      });
    });
    return this.#pendingWait;
  }

  /** Throws StoreUnavailableError while the replicas are behind. */
  assertWritable(): void {
    if (this.#behind)
      throw new StoreUnavailableError(
        `fewer than the required ${this.#count} replicas of ${this.link.where} are confirming writes`,
      );
  }

  /**
   * Throws UnknownOutcomeError if fewer replicas confirmed than are configured. `confirmed` is the result of
   * `waitForReplication`, which is undefined for a write that was sent while none was required.
   */
  assertConfirmed(confirmed: unknown): void {
    if (confirmed === undefined || Number(confirmed) >= this.#count) return;
    if (!this.#behind) {
      this.#behind = true;
      this.logger.error(
        { server: this.link.where, confirmed, configured: this.#count },
        'Redis replicas did not confirm a write in time; rejecting writes until they catch up',
      );
      this.#scheduleRecheck();
    }
    throw new UnknownOutcomeError(`only ${Number(confirmed)} of ${this.#count} replicas confirmed the write in time`);
  }

  /**
   * Schedules a check of whether the replicas have caught up. It sends a PING first, because WAIT covers all clients'
   * writes up to its connection's previous command.
   */
  #scheduleRecheck(): void {
    if (this.#closed) return;
    this.clock.after(RECHECK_MS, () => void this.#recheck());
  }

  async #recheck(): Promise<void> {
    try {
      const [, confirmed] = await Promise.all([
        this.link.call('PING'),
        this.link.call('WAIT', this.#count, this.#waitMs),
      ]);
      this.#behind = Number(confirmed) < this.#count;
    } catch {
      // The server is unavailable, so check again later.
    }
    if (this.#behind) this.#scheduleRecheck();
    else this.logger.info({ server: this.link.where }, 'all Redis replicas are confirming writes again');
  }
}
