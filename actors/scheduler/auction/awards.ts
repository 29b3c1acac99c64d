/** Sends awards to bidders and retries until their outcome is known. */
import type { Award, AwardOutcome } from '../../../schemas/messages/auction.js';
import type { Guard } from '../../../schemas/messages/resource.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { PoolManager } from './pool-manager.js';
import type { Pool } from './pools.js';

/** Timeout after which an award is sent again. The bidder replies only when it knows the outcome of every bind. */
const AWARD_BUDGET_MS = 60_000;
const RETRY_DELAY_MS = 200;

export interface Placement {
  readonly pod: UnboundPod;
  readonly node: string;
  readonly pool: Pool;
}

export interface AwardCallbacks {
  /** The pod was not bound, so its placement must no longer be counted. */
  onNotBound(won: Placement): void;
  /** The award was refused and the pod may be auctioned again. Called after a short delay. */
  onRefused(won: Placement): void;
}

export class Awards {
  constructor(
    private readonly self: ActorContext,
    private readonly manager: PoolManager,
    private readonly guard: Guard,
    private readonly signal: AbortSignal,
    private readonly callbacks: AwardCallbacks,
  ) {}

  acquireGuard(): Promise<void> {
    return this.self.setGuards('pods', new Map([[this.guard.name, this.guard.value]]));
  }

  /**
   * Sends the awards without waiting for the outcome. A bidder reserves the capacity as soon as it receives an award,
   * so its later bids account for it.
   */
  send(all: readonly Placement[]): void {
    for (const won of Map.groupBy(all, ({ pool }) => pool).values()) {
      for (const equivalent of Map.groupBy(won, ({ pod }) => pod.request).values()) void this.#sendToBidder(equivalent);
    }
  }

  /**
   * Awards a single pod without a preceding bid. A restarted bidder has lost its assignment and refuses, and no bid has
   * revealed that. So after a rejection the pool is assigned again and the award is retried once.
   */
  async sendWithoutBid(pool: Pool, award: Award): Promise<AwardOutcome> {
    const ask = async () => (await this.manager.bidder(pool).award(award, AWARD_BUDGET_MS))[0]!;
    const outcome = await ask();
    if (outcome.kind !== 'refused') return outcome;
    this.manager.onNotBound(pool);
    await Promise.all([this.manager.waitForAssignments([pool]), this.acquireGuard().catch(() => {})]);
    return ask();
  }

  async #sendToBidder(won: readonly Placement[]): Promise<void> {
    const { pool, pod } = won[0]!;
    const pods = won.map(({ pod: { key, uid }, node }) => ({ key, uid, node }));
    const outcomes = await this.#sendUntilAnswered(pool, { request: pod.request, pods, guard: this.guard });
    if (!outcomes) return;
    for (const [i, { kind }] of outcomes.entries()) if (kind !== 'bound') this.callbacks.onNotBound(won[i]!);
    // Pods that were bound or deleted leave the queue when the view of unbound pods drops them.
    if (!outcomes.some(({ kind }) => kind === 'refused')) return;
    // If the guard was lost, every award would be refused. Reacquiring it succeeds only if this host owns the shard.
    await this.acquireGuard().catch(() => {});
    await this.#pause();
    for (const [i, { kind }] of outcomes.entries()) if (kind === 'refused') this.callbacks.onRefused(won[i]!);
  }

  /**
   * Retries until the bidder answers or the auctioneer stops. While the outcome is unknown, the pods must not be
   * awarded elsewhere.
   */
  async #sendUntilAnswered(pool: Pool, award: Award): Promise<readonly AwardOutcome[] | undefined> {
    while (!this.signal.aborted) {
      try {
        return await this.manager.bidder(pool).award(award, AWARD_BUDGET_MS);
      } catch {
        await this.#pause();
      }
    }
    return undefined;
  }

  async #pause(): Promise<void> {
    await sleep(this.self.clock, RETRY_DELAY_MS, this.signal).catch(() => {});
  }
}
