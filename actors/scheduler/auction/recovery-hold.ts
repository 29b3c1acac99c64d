/**
 * After a raise of pods' store generation the store may have lost binds, while the pods run on. So nothing is awarded until agents have reported what they run
 * (docs/protocol.md, Controllers, scheduler, nodes), or for `holdMs`. An agent that answers with the new store generation has reported everything, and what was lost is bound again.
 */
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import { ping } from '../../../runtime/reconcile/node-ping.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import type { NodeFacts } from '../facts/node-facts.js';

export interface RecoveryHoldOptions {
  /** 0: the store loses nothing at a raise (embedded). */
  readonly holdMs: number;
  readonly podsGeneration: () => Promise<number>;
}

export const noHold: RecoveryHoldOptions = { holdMs: 0, podsGeneration: () => Promise.resolve(0) };

const PING_MS = 1_000;
const RETRY_DELAY_MS = 100;
/** A late agent's pods are still bound where they run, if nobody else has them by then. */
const TAKE_BACK_WINDOW_MS = 60_000;
const MINUTES_ZERO_MS = Date.UTC(2026, 0, 1);
const RECENT_MINUTES = 2;
const UNREACHABLE = 'node.kubernetes.io/unreachable';

type Self = Pick<ActorContext, 'bus' | 'clock'>;

export class RecoveryHold {
  #isOn = false;
  #takeBackUntilMs = Number.NEGATIVE_INFINITY;
  readonly #generationLoaded = Promise.withResolvers<void>();
  /** The store generation of pods when the auctioneer began. */
  #storeGeneration = 0;

  constructor(
    private readonly self: Self,
    private readonly options: RecoveryHoldOptions,
  ) {}

  /** Nothing may be awarded but what agents run already. */
  get isOn(): boolean {
    return this.#isOn;
  }

  /**
   * Whether agents may still claim pods that they run already. Resolves only when that is known, because an agent that is refused stops its pods. Throws
   * ServiceUnavailableError if the agent has heard of a later store generation: then this auctioneer is from before the loss, and has not noticed it.
   */
  async allowsTakeBack(storeGeneration: number): Promise<boolean> {
    await this.#generationLoaded.promise;
    if (this.options.holdMs > 0 && this.#storeGeneration < storeGeneration)
      throw new ServiceUnavailableError('this auctioneer does not know yet that the store has lost something');
    return this.self.clock.monotonic() < this.#takeBackUntilMs;
  }

  /** Resolves at its end, at once where nothing was raised. Never rejects. */
  async run(nodes: Iterable<NodeFacts>, stopped: AbortSignal): Promise<void> {
    const { clock } = this.self;
    const { holdMs } = this.options;
    if (holdMs === 0) return this.#generationLoaded.resolve();
    this.#isOn = true;
    try {
      const storeGeneration = (this.#storeGeneration = await this.#podsGeneration(stopped));
      if (storeGeneration > 0) this.#takeBackUntilMs = clock.monotonic() + TAKE_BACK_WINDOW_MS;
      this.#generationLoaded.resolve();
      if (storeGeneration === 0) return;
      await this.#waitForAgents(storeGeneration, reachable(nodes), clock.monotonic() + holdMs, stopped);
    } catch {
      // Stopped.
    } finally {
      this.#isOn = false;
    }
  }

  /** Asks until the store answers. Nothing can be awarded meanwhile anyway. */
  async #podsGeneration(stopped: AbortSignal): Promise<number> {
    for (;;) {
      try {
        return await this.options.podsGeneration();
      } catch {
        await sleep(this.self.clock, RETRY_DELAY_MS, stopped);
      }
    }
  }

  async #waitForAgents(
    storeGeneration: number,
    nodes: readonly string[],
    endMs: number,
    stopped: AbortSignal,
  ): Promise<void> {
    const { bus, clock } = this.self;
    let missing = nodes;
    for (let isFirst = true; missing.length > 0 && clock.monotonic() < endMs; isFirst = false) {
      const budgetMs = Math.min(PING_MS, endMs - clock.monotonic());
      const pongs = await Promise.all(missing.map((node) => ping(bus, node, budgetMs)));
      const behind = pongs.filter((pong) => pong && pong.storeGeneration < storeGeneration);
      const answered = pongs.filter(Boolean).length;
      missing = missing.filter((_, i) => (pongs[i]?.storeGeneration ?? -1) < storeGeneration);
      // An auctioneer that only moved to another host doesn't wait for dead nodes: living ones have reported long ago.
      if (isFirst && answered > 0 && behind.length === 0 && !this.#isRecent(storeGeneration)) return;
      if (missing.length > 0) await sleep(clock, RETRY_DELAY_MS, stopped);
    }
  }

  /** A raised store generation is at least the minute of the raise. Clocks may differ: this only decides whether silent nodes are waited for. */
  #isRecent(storeGeneration: number): boolean {
    const nowMinutes = (this.self.clock.now() - MINUTES_ZERO_MS) / 60_000;
    return Math.abs(nowMinutes - storeGeneration) <= RECENT_MINUTES;
  }
}

function reachable(nodes: Iterable<NodeFacts>): string[] {
  return [...nodes].filter(({ taints }) => !taints.some(({ key }) => key === UNREACHABLE)).map(({ name }) => name);
}
