/** Hands awards to bidders, until their outcome is known. */
import type { Award, AwardOutcome } from '../../../schemas/messages/auction.js';
import type { Guard } from '../../../schemas/messages/resource.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { PoolManager } from './pool-manager.js';
import type { Pool } from './pools.js';

/** How long an award may go unanswered before it is repeated: the bidder answers when the fate of all is known. */
const AWARD_BUDGET_MS = 60_000;
const RETRY_DELAY_MS = 200;

export interface Placement {
  readonly pod: UnboundPod;
  readonly node: string;
  readonly pool: Pool;
}

export interface AwardCallbacks {
  /** Not bound: for this pod, the award counts no more. */
  onNotBound(won: Placement): void;
  /** It may be tried again; a pause after the refusal. */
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

  /** Not awaited by the round: a bidder has reserved when it has the message, and its next bids count with it. */
  send(all: readonly Placement[]): void {
    for (const won of Map.groupBy(all, ({ pool }) => pool).values()) {
      for (const alike of Map.groupBy(won, ({ pod }) => pod.request).values()) void this.#sendToBidder(alike);
    }
  }

  /** An award of one pod. No bid has shown that the bidder still knows its nodes, and one that has started anew refuses: it is told them, and asked once more. */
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
    // Bound and gone pods leave by the view.
    if (!outcomes.some(({ kind }) => kind === 'refused')) return;
    // A lost guard would refuse for ever: it is taken again, which fails unless the shard is still ours.
    await this.acquireGuard().catch(() => {});
    await this.#pause();
    for (const [i, { kind }] of outcomes.entries()) if (kind === 'refused') this.callbacks.onRefused(won[i]!);
  }

  /** Repeated until answered: while nobody knows, the pods are nobody else's. */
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
