/** Hands awards to bidders, until their outcome is known. */
import type { Award, AwardOutcome } from '../../../schemas/messages/auction.js';
import type { Guard } from '../../../schemas/messages/resource.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { PoolKeeper } from './pool-keeper.js';
import type { Pool } from './pools.js';

/** How long an award may go unanswered before it is repeated: the bidder answers when the fate of all is known. */
const AWARD_BUDGET_MS = 60_000;
const PAUSE_MS = 200;

export interface Won {
  readonly pod: UnboundPod;
  readonly node: string;
  readonly pool: Pool;
}

export interface AwardEnds {
  /** Not bound: for this pod, the award counts no more. */
  lost(won: Won): void;
  /** It may be tried again; a pause after the refusal. */
  refused(won: Won): void;
}

export class Awards {
  constructor(
    private readonly self: ActorContext,
    private readonly keeper: PoolKeeper,
    private readonly guard: Guard,
    private readonly signal: AbortSignal,
    private readonly ends: AwardEnds,
  ) {}

  takeGuard(): Promise<void> {
    return this.self.setGuards('pods', new Map([[this.guard.name, this.guard.value]]));
  }

  /** Not awaited by the round: a bidder has reserved when it has the message, and its next bids count with it. */
  give(all: readonly Won[]): void {
    for (const won of Map.groupBy(all, ({ pool }) => pool).values()) {
      for (const alike of Map.groupBy(won, ({ pod }) => pod.request).values()) void this.#give(alike);
    }
  }

  /** An award of one pod. No bid has shown that the bidder still knows its nodes, and one that has started anew refuses: it is told them, and asked once more. */
  async giveWithoutBid(pool: Pool, award: Award): Promise<AwardOutcome> {
    const ask = async () => (await this.keeper.bidder(pool).award(award, AWARD_BUDGET_MS))[0]!;
    const outcome = await ask();
    if (outcome.kind !== 'refused') return outcome;
    this.keeper.lost(pool);
    await Promise.all([this.keeper.waitForAssignments([pool]), this.takeGuard().catch(() => {})]);
    return ask();
  }

  async #give(won: readonly Won[]): Promise<void> {
    const { pool, pod } = won[0]!;
    const pods = won.map(({ pod: { key, uid }, node }) => ({ key, uid, node }));
    const outcomes = await this.#ask(pool, { request: pod.request, pods, guard: this.guard });
    if (!outcomes) return;
    for (const [i, { kind }] of outcomes.entries()) if (kind !== 'bound') this.ends.lost(won[i]!);
    // Bound and gone pods leave by the view.
    if (!outcomes.some(({ kind }) => kind === 'refused')) return;
    // A lost guard would refuse for ever: it is taken again, which fails unless the shard is still ours.
    await this.takeGuard().catch(() => {});
    await this.#pause();
    for (const [i, { kind }] of outcomes.entries()) if (kind === 'refused') this.ends.refused(won[i]!);
  }

  /** Repeated until answered: while nobody knows, the pods are nobody else's. */
  async #ask(pool: Pool, award: Award): Promise<readonly AwardOutcome[] | undefined> {
    while (!this.signal.aborted) {
      try {
        return await this.keeper.bidder(pool).award(award, AWARD_BUDGET_MS);
      } catch {
        await this.#pause();
      }
    }
    return undefined;
  }

  async #pause(): Promise<void> {
    await sleep(this.self.clock, PAUSE_MS, this.signal).catch(() => {});
  }
}
