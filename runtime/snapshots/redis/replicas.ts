/** Whether all configured replicas confirm what is written. After a wait that ended short nothing more is admitted until they do again. */
import type { Clock } from '../../process/clock.js';
import type { Logger } from '../../process/logger.js';
import { SystemTurn } from '../../process/turn.js';
import { StoreAwayError, UnknownOutcomeError } from '../snapshot-store.js';
import type { Durability } from './durability.js';
import type { RedisLink } from './redis-link.js';

const CONFIRM_MAX_MS = 2_000;
const AGAIN_MS = 500;

export class Replicas {
  readonly #count: number;
  readonly #waitMs: number;
  #copies: Promise<unknown> | undefined;
  readonly #turn = new SystemTurn();
  #behind = false;
  #closed = false;

  constructor(
    durability: Durability,
    private readonly link: RedisLink,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    const replicated = durability.level === 'replicated' ? durability : undefined;
    this.#count = replicated?.replicas ?? 0;
    this.#waitMs = replicated?.confirmMaxMs ?? CONFIRM_MAX_MS;
  }

  close(): void {
    this.#closed = true;
  }

  /**
   * To be asked for when a write has just been sent: the number of replicas that have it, some time later. Writes of one turn share a WAIT. With one for each the server would begin with the
   * next write only when the one before is on the replica's disk, and a host that claims its shards anew writes to a hundred types.
   */
  copies(): Promise<unknown> | undefined {
    if (this.#count === 0) return undefined;
    this.#copies ??= new Promise((resolve, reject) => {
      // WAIT speaks for its own connection alone; one that is lost meanwhile isn't made anew so soon.
      this.#turn.afterThisTurn(() => {
        this.#copies = undefined;
        // The write has gone out, so it may be done even where nothing of the WAIT was.
        const unknown = (error: Error) => reject(new UnknownOutcomeError(`no replica confirmed: ${error.message}`));
        this.link.call('WAIT', this.#count, this.#waitMs).then(resolve, unknown);
      });
    });
    return this.#copies;
  }

  /** Throws StoreAwayError while they don't confirm. */
  admit(): void {
    if (this.#behind) throw new StoreAwayError(`not all of the ${this.#count} replicas of ${this.link.where} confirm`);
  }

  /** Throws UnknownOutcomeError if fewer confirmed than are configured. */
  confirm(confirmed: unknown): void {
    if (this.#count === 0 || Number(confirmed) >= this.#count) return;
    if (!this.#behind) {
      this.#behind = true;
      this.logger.error(
        { server: this.link.where, confirmed, configured: this.#count },
        'replicas of Redis did not confirm a write in time: nothing is admitted until they do again',
      );
      this.#again();
    }
    throw new UnknownOutcomeError(`only ${String(confirmed)} of ${this.#count} replicas confirmed in time`);
  }

  /** Any command comes first: WAIT waits for what was written, by anybody, until its connection's last command. */
  #again(): void {
    if (this.#closed) return;
    this.clock.after(AGAIN_MS, () => void this.#ask());
  }

  async #ask(): Promise<void> {
    try {
      const [, confirmed] = await Promise.all([
        this.link.call('PING'),
        this.link.call('WAIT', this.#count, this.#waitMs),
      ]);
      this.#behind = Number(confirmed) < this.#count;
    } catch {
      // Away: asked again like one that is behind.
    }
    if (this.#behind) this.#again();
    else this.logger.info({ server: this.link.where }, 'all replicas of Redis confirm again');
  }
}
