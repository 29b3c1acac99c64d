/** Decides the shares of a divided workload. Running replicas stay, and none is removed before its replacement runs. */
import { MEMBER_SCALED_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import type { PlacementProblem } from '../../../../schemas/federation/placement.js';
import type { Member } from '../members.js';
import { isMemberScaled } from '../objects/sources.js';
import { problemOf } from '../problems.js';
import { progressOf } from '../status/member-progress.js';
import { addReplicas } from './division.js';
import {
  applyAwards,
  endFailover,
  type Move,
  REPLICAS_PER_STEP,
  scaleDown,
  seatOf,
  type ShareContext,
  type Shares,
  sizeOf,
  totalOf,
} from './shares.js';
import { biddersOf, type Decision, type WorkloadState } from './workload-state.js';

/** How often a failover that is paused or over its limit is reconsidered. */
const BLOCKED_RECHECK_MS = 5_000;

/** A workload's first auction is repeated this often while a smaller part of the members has responded. */
const QUORUM_RETRIES = 2;
const QUORUM = 0.9;

export class ReplicaDivision implements ShareContext {
  readonly workload: string;
  readonly #problems: PlacementProblem[] = [];

  constructor(
    private readonly state: WorkloadState,
    private readonly desired: number,
  ) {
    this.workload = state.source.object.metadata.uid;
  }

  groupOf(name: string): string {
    const { spread } = this.state.placement.spec;
    return (spread && this.state.views.member(name)?.labels[spread.by]) ?? '';
  }

  async decide(): Promise<Decision> {
    const { views, placement, memory } = this.state;
    if (isMemberScaled(this.state.source)) {
      const message = `the annotation ${MEMBER_SCALED_ANNOTATION} has no effect on divided replicas; use Duplicate, or a HorizontalPodAutoscaler`;
      this.#problems.push({ reason: 'InvalidAnnotation', message });
    }
    const isLeaving = (name: string) => !this.#isEligible(name);
    let shares: Shares = new Map([...this.state.shares].filter(([name]) => views.member(name)));
    if (totalOf(shares) > this.desired) shares = scaleDown(shares, totalOf(shares) - this.desired, this, isLeaving);
    for (const { name, failedOver } of shares.values())
      if (failedOver && (views.member(name)!.isActive || isLeaving(name)))
        shares = endFailover(shares, name, !isLeaving(name) && placement.spec.failover?.failback !== false);
    shares = this.#withoutSurplus(shares);
    const missing = Math.max(0, this.desired - totalOf(shares));
    const moves = this.#movesOf(shares);
    const repair = missing + moves.length === 0 ? this.#spreadRepair(shares) : undefined;
    if (missing + moves.length > 0 || repair)
      return this.#auction(shares, missing, repair ? [repair] : moves, !!repair);
    memory.resetBackOff();
    return { shares, problems: this.#problems };
  }

  #isEligible(name: string): boolean {
    const [member, { spread }] = [this.state.selected.get(name), this.state.placement.spec];
    return member !== undefined && !member.isFenced && (!spread || member.labels[spread.by] !== undefined);
  }

  #availableIn(name: string): number {
    const { source, works, views } = this.state;
    const work = works.get(name);
    return work?.isApplied && views.member(name)?.isActive ? progressOf(source.type, work, work.revision).available : 0;
  }

  /** A surplus is removed once all shares are available. That of a lost member stays until it is back. */
  #withoutSurplus(shares: Shares): Shares {
    const isAvailable = [...shares.values()].every(({ name, replicas }) => this.#availableIn(name) >= replicas);
    if (this.desired > 0 && (!isAvailable || totalOf(shares) < this.desired)) return shares;
    const isKept = (failedOver: boolean | undefined) => failedOver && this.desired > 0;
    return new Map([...shares].map(([name, one]) => [name, isKept(one.failedOver) ? one : { ...one, surplus: 0 }]));
  }

  #movesOf(shares: Shares): Move[] {
    const { views, works, timers, placement, memory } = this.state;
    const holders = [...shares.values()].filter(({ replicas }) => replicas > 0);
    const silent = holders
      .map(({ name }) => name)
      .filter((name) => this.#isEligible(name) && views.member(name)!.isSilent);
    const lost = silent.length > 0 ? timers.lostMembers(placement) : new Set<string>();
    this.#awaitFailover(silent.filter((name) => !lost.has(name)));
    const pendingIn = (name: string) =>
      works.get(name)?.isApplied && views.member(name)!.isActive
        ? Math.min(works.get(name)!.unschedulable, shares.get(name)!.replicas - this.#availableIn(name))
        : 0;
    const stuck = memory.stuckMembers(holders.map(({ name }) => name).filter((name) => pendingIn(name) > 0));
    return holders.flatMap(({ name: from, replicas: count }): Move[] => {
      if (!this.#isEligible(from))
        return [{ from, count, state: views.member(from)!.isFenced ? 'stopped' : 'running' }];
      if (lost.has(from)) return [{ from, count, state: 'lost' }];
      return stuck.includes(from) ? [{ from, count: pendingIn(from), state: 'stopped' }] : [];
    });
  }

  #awaitFailover(silent: readonly string[]): void {
    const { timers, placement, memory } = this.state;
    const blocked = silent.filter((name) => timers.remainingMs(placement, name) <= 0);
    for (const name of silent)
      memory.recheckAfter(blocked.includes(name) ? BLOCKED_RECHECK_MS : timers.remainingMs(placement, name));
    const cause = timers.isPaused ? 'more than half of all members are unreachable' : 'failover.maxClusters is reached';
    this.#problems.push(
      ...problemOf('FailoverPaused', blocked, (names) => `${names} not failed over, because ${cause}`),
    );
  }

  /** Moves one replica to a new group if too few are covered. A lost member's group counts until it is back. */
  #spreadRepair(shares: Shares): Move | undefined {
    const { minGroups = 0 } = this.state.placement.spec.spread ?? {};
    const covering = [...shares.values()].filter(({ replicas, failedOver }) => replicas > 0 || failedOver);
    const groups = Map.groupBy(covering, ({ name }) => this.groupOf(name));
    if (groups.size >= Math.min(minGroups, this.desired)) return undefined;
    const reduced = scaleDown(shares, 1, this, () => false);
    const from = covering.find(({ name, replicas }) => reduced.get(name)!.replicas < replicas)!.name;
    return { from, count: 1, state: 'running' };
  }

  async #auction(shares: Shares, missing: number, moves: readonly Move[], isRepair: boolean): Promise<Decision> {
    const { source, placement, memory, auctions } = this.state;
    const wanted = moves.reduce((sum, move) => sum + move.count, missing);
    const count = Math.min(wanted, REPLICAS_PER_STEP);
    const covered = new Set(
      [...shares.values()].filter((one) => one.replicas > 0).map(({ name }) => this.groupOf(name)),
    );
    const offer = biddersOf(this.state, shares, ({ name }: Member) => {
      if (!this.#isEligible(name)) return `it has no label ${placement.spec.spread?.by}`;
      if (isRepair) return covered.has(this.groupOf(name)) ? 'its group already has replicas' : undefined;
      return moves.some(({ from }) => from === name) ? 'it has unschedulable replicas' : undefined;
    });
    const unplaced = (left: number): PlacementProblem[] => [...this.#problems, ...shortageOf(left, isRepair)];
    const inputs = [source.object.metadata.generation, wanted, ...offer.bidders.map(({ name }) => name)].join();
    if (!memory.mayHoldAuction(inputs)) return { shares, problems: unplaced(wanted) };
    const auction = await auctions.hold(source.id, { ...offer, count, isWhole: false });
    // Running replicas never move, so a member that misses an auction would stay short. Its first bid is slow, and after
    // an outage of the hub the first member to reconnect would win everything.
    const mayWait = auctions.isStarting || (shares.size === 0 && memory.retries < QUORUM_RETRIES);
    if (mayWait && auction.bids.size < offer.bidders.length * QUORUM)
      return { shares, auction: auction.close(new Map()), problems: this.#problems };
    const seats = [...new Set([...shares.keys(), ...auction.bids.keys()])].map((name) => {
      const [share, bid] = [shares.get(name) ?? { name, replicas: 0, weight: 0 }, auction.bids.get(name)];
      const replicas = share.replicas - (moves.find(({ from }) => from === name)?.count ?? 0);
      const weight = bid ? sizeOf(share) + bid.fits : share.weight;
      return seatOf({ name, replicas, weight }, this, bid ? bid.fits + (share.surplus ?? 0) : 0);
    });
    // Replicas that are already placed may move into fewer groups, so that a failover is not limited by the spread.
    const minGroups = moves.length > 0 ? 0 : placement.spec.spread?.minGroups;
    const won = addReplicas({ seats, workload: this.workload, count, minGroups });
    const reserved = new Map(
      [...won].map(([name, gained]) => [name, Math.max(0, gained - (shares.get(name)?.surplus ?? 0))]),
    );
    const awards = seats.filter(({ name }) => won.has(name)).map((seat) => ({ ...seat, won: won.get(seat.name)! }));
    const problems = unplaced(awards.reduce((left, award) => left - award.won, wanted));
    return { shares: applyAwards(shares, awards, missing, moves), auction: auction.close(won, reserved), problems };
  }
}

function shortageOf(replicas: number, isRepair: boolean): PlacementProblem[] {
  if (replicas === 0) return [];
  if (isRepair) return [{ reason: 'SpreadUnsatisfied', message: 'no member of another group has room for a replica' }];
  const message = `no member can take ${replicas} more ${replicas === 1 ? 'replica' : 'replicas'}; run troupe explain-placement`;
  return [{ reason: 'Unschedulable', message }];
}
