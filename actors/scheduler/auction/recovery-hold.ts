/**
 * Pauses scheduling after a bump of the store generation of pods. The store may have lost binds of pods that are still
 * running, so nothing is awarded until the agents have reported their pods, or `holdMs` has passed. An agent that
 * answers a ping with the new generation has reported all its pods, and their lost binds have been restored.
 *
 * The protocol specifies this (docs/concepts/protocol.md, Controllers, scheduler, nodes).
 */
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import { ping } from '../../../runtime/reconcile/node-ping.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { isReachableNode, type NodeFacts } from '../facts/node-facts.js';

export interface RecoveryHoldOptions {
  /** The maximum duration of the hold. 0 disables it, for the embedded store, which loses no commits. */
  readonly holdMs: number;
  readonly podsGeneration: () => Promise<number>;
}

export const noHold: RecoveryHoldOptions = { holdMs: 0, podsGeneration: () => Promise.resolve(0) };

const PING_MS = 1_000;
const RETRY_DELAY_MS = 100;
/**
 * For this long, an agent that reports late can still have its running pods bound again, unless they were bound
 * elsewhere.
 */
const TAKE_BACK_WINDOW_MS = 60_000;
const MINUTES_ZERO_MS = Date.UTC(2026, 0, 1);
const RECENT_MINUTES = 2;

type Self = Pick<ActorContext, 'bus' | 'clock'>;

export class RecoveryHold {
  /** The hold is active before `run`, because the auctioneer sees pending pods while it opens its last views. */
  #isActive = true;
  #takeBackUntilMs = Number.NEGATIVE_INFINITY;
  readonly #generationLoaded = Promise.withResolvers<void>();
  /** The store generation of pods when the auctioneer started. */
  #storeGeneration = 0;

  constructor(
    private readonly self: Self,
    private readonly options: RecoveryHoldOptions,
  ) {}

  /** While true, only pods that agents already run may be bound. */
  get isActive(): boolean {
    return this.#isActive;
  }

  /**
   * Returns whether agents may still reclaim pods that they already run. Waits until the store generation is loaded,
   * because an agent stops its pods when it is refused.
   *
   * Throws ServiceUnavailableError if the agent knows a later store generation: this auctioneer then predates the data
   * loss and has not noticed it yet.
   */
  async allowsTakeBack(storeGeneration: number): Promise<boolean> {
    await this.#generationLoaded.promise;
    if (this.options.holdMs > 0 && this.#storeGeneration < storeGeneration)
      throw new ServiceUnavailableError('the auctioneer has not yet detected that the store lost commits');
    return this.self.clock.monotonic() < this.#takeBackUntilMs;
  }

  /** Resolves when the hold ends, without waiting for agents if the generation was never bumped. Never rejects. */
  async run(nodes: Iterable<NodeFacts>, stopped: AbortSignal): Promise<void> {
    const { clock } = this.self;
    const { holdMs } = this.options;
    try {
      if (holdMs === 0) return this.#generationLoaded.resolve();
      const storeGeneration = (this.#storeGeneration = await this.#podsGeneration(stopped));
      if (storeGeneration > 0) this.#takeBackUntilMs = clock.monotonic() + TAKE_BACK_WINDOW_MS;
      this.#generationLoaded.resolve();
      if (storeGeneration === 0) return;
      await this.#waitForAgents(storeGeneration, reachable(nodes), clock.monotonic() + holdMs, stopped);
    } catch {
      // The auctioneer was stopped.
    } finally {
      this.#isActive = false;
    }
  }

  /** Retries until the store answers. Nothing can be bound while it is unavailable anyway. */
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
      // The bump is old and every responding agent knows it, so the auctioneer has merely moved to another host. Do not
      // wait for dead nodes.
      if (isFirst && answered > 0 && behind.length === 0 && !this.#isRecent(storeGeneration)) return;
      if (missing.length > 0) await sleep(clock, RETRY_DELAY_MS, stopped);
    }
  }

  /**
   * A bumped generation is at least the time of the bump, in minutes since `MINUTES_ZERO_MS`. Clock skew is tolerable
   * here: the result only decides whether to wait for nodes that do not answer.
   */
  #isRecent(storeGeneration: number): boolean {
    const nowMinutes = (this.self.clock.now() - MINUTES_ZERO_MS) / 60_000;
    return Math.abs(nowMinutes - storeGeneration) <= RECENT_MINUTES;
  }
}

function reachable(nodes: Iterable<NodeFacts>): string[] {
  return [...nodes].filter(isReachableNode).map(({ name }) => name);
}
