/** One call for bids: which pools are asked, and what they answer. */
import type { Bid, CallForBids } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { LiveRules } from '../topology/live-rules.js';
import type { ClusterState } from '../topology/cluster-state.js';
import { choosePools } from './choose-pools.js';
import { noDeadline, type BidDeadline } from './bid-deadline.js';
import type { PoolManager } from './pool-manager.js';
import type { Pool } from './pools.js';

const BID_BUDGET_MS = 5_000;

export interface PoolBid {
  readonly pool: Pool;
  readonly bid: Extract<Bid, { kind: 'bid' }>;
}

/** `isComplete`: every pool has answered. */
export interface BidResults {
  readonly poolBids: PoolBid[];
  readonly isComplete: boolean;
  /** The pools that were asked, or should have been, and have not answered. */
  readonly silent: readonly Pool[];
  /** All that have nodes. */
  readonly pools: number;
  /** How many places were asked for. */
  readonly count: number;
}

export type Call = Omit<CallForBids, 'assignment' | 'rules'>;

/**
 * Those that can help first; all, where these can't place everything. Where few of many pools are asked, they are asked for one place per node: others may be
 * emptier by then. Nobody waits for a bidder that is late while the others offer enough.
 */
export async function callForBids(
  manager: PoolManager,
  cluster: ClusterState,
  call: Call,
  rules: LiveRules | undefined,
  profile: SchedulerProfile,
  random: () => number,
  deadline: BidDeadline = noDeadline,
): Promise<BidResults> {
  const pools = manager.all.filter(({ nodes }) => nodes.size > 0);
  const served = pools.filter((pool) => manager.isAssigned(pool));
  const [first, others] = choosePools(served, call, rules, cluster, profile, random);
  const count = others.length === 0 ? call.count : Math.min(call.count, nodesOf(first));
  const received: PoolBid[] = [];
  const ask = (some: readonly Pool[]) =>
    askPools(
      manager,
      received,
      some,
      { ...call, count: rules ? count : shareOf(count, some.length) },
      (pool) => rules && cluster.forPool(rules, pool),
    );
  const done = ask(first);
  let isLate = await deadline.isLate(done);
  const needsMoreOffers = () => received.reduce((total, { bid }) => total + bid.offers.length, 0) < count;
  // A late pool must not hold up the auction, so the other pools are asked instead.
  const asksAll = others.length === 0 || (needsMoreOffers() && (isLate || received.every(({ bid }) => bid.decline)));
  const allDone = others.length > 0 && asksAll ? Promise.all([done, ask(others)]) : done;
  if (allDone !== done) isLate = await deadline.isLate(allDone);
  if (isLate && needsMoreOffers()) {
    deadline.onWaiting(received, silentOf(pools, received));
    await allDone;
  }
  const poolBids = [...received]; // What comes later is of no use.
  const isComplete = poolBids.length === pools.length;
  const silent = isComplete ? NO_POOLS : silentOf(asksAll ? pools : first, poolBids);
  return { poolBids, isComplete, silent, pools: pools.length, count };
}

/** Pools that are alike win alike: twice its share is seldom too little, and then it is asked again. */
const shareOf = (count: number, pools: number): number => Math.min(count, Math.ceil((2 * count) / pools));

const NO_POOLS: readonly Pool[] = [];

function silentOf(pools: readonly Pool[], poolBids: readonly PoolBid[]): readonly Pool[] {
  const received = new Set(poolBids.map(({ pool }) => pool));
  return pools.filter((pool) => !received.has(pool));
}

const nodesOf = (pools: readonly Pool[]): number =>
  Math.max(
    pools.reduce((sum, { nodes }) => sum + nodes.size, 0),
    1,
  );

async function askPools(
  manager: PoolManager,
  poolBids: PoolBid[],
  pools: readonly Pool[],
  call: Call,
  rulesOf: (pool: Pool) => CallForBids['rules'] | undefined,
): Promise<void> {
  const ask = async (pool: Pool) => {
    const rules = rulesOf(pool);
    const message: CallForBids = { ...call, assignment: manager.versionOf(pool), ...(rules ? { rules } : {}) };
    try {
      const bid = await manager.bidder(pool).bid(message, BID_BUDGET_MS);
      if (bid.kind === 'bid') {
        if (bid.digest) pool.digest = { ...bid.digest };
        poolBids.push({ pool, bid });
      } else manager.onNotBound(pool);
    } catch {
      // Silence is no decline.
    }
  };
  await Promise.all(pools.map(ask));
}

/** The bidder's word ages: what it was awarded since, and what has left its nodes. */
export function adjustDigest({ digest }: Pool, { request }: Pick<UnboundPod, 'request'>, sign: 1 | -1): void {
  if (!digest) return;
  digest.usedCpuMillis += sign * request.scoredCpuMillis;
  digest.usedMemoryBytes += sign * request.scoredMemoryBytes;
  if (sign > 0) return;
  digest.freeCpuMillisMost = Number.POSITIVE_INFINITY;
  digest.freeMemoryBytesMost = Number.POSITIVE_INFINITY;
}
