/** Runs one call for bids: selects the pools to query and collects their bids. */
import type { Bid, CallForBids } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { CallAdditions } from '../policies/lazy-policies.js';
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

/** The result of a call for bids. `isComplete` is true if every non-empty pool answered. */
export interface BidResults {
  readonly poolBids: PoolBid[];
  readonly isComplete: boolean;
  /** Pools that were queried, or should have been, and did not answer. */
  readonly silent: readonly Pool[];
  /** The number of non-empty pools. */
  readonly pools: number;
  /** The number of placements requested. */
  readonly count: number;
}

export type Call = Omit<CallForBids, 'assignment' | 'rules'>;

/** Returns the call with what the policies add for one pool. */
function withAdditions<C extends Call>(call: C, added: ReturnType<CallAdditions> | undefined): C {
  if (!added) return call;
  return { ...call, ...added, ...(added.besides && call.besides && { besides: [...call.besides, ...added.besides] }) };
}

/**
 * Queries the most promising pools first, and the remaining pools only if the first cannot place enough pods.
 *
 * If only some pools are queried, at most one placement per node is requested, because other pools may be emptier after
 * that. A slow bidder is not awaited if the others have made enough offers.
 */
export async function callForBids(
  manager: PoolManager,
  cluster: ClusterState,
  call: Call,
  rules: LiveRules | undefined,
  profile: SchedulerProfile,
  random: () => number,
  deadline: BidDeadline = noDeadline,
  additions?: CallAdditions,
): Promise<BidResults> {
  const pools = manager.all.filter(({ nodes }) => nodes.size > 0);
  const served = pools.filter((pool) => manager.isAssigned(pool));
  const added = additions && new Map(served.map((pool) => [pool, additions(pool)]));
  const chosen = choosePools(served, call, rules, cluster, profile, random);
  const [first, others] = added
    ? withScoredPools(chosen, (pool) => added.get(pool)?.policyScores !== undefined)
    : chosen;
  const count = others.length === 0 ? call.count : Math.min(call.count, nodesOf(first));
  const received: PoolBid[] = [];
  const ask = (some: readonly Pool[]) =>
    queryPools(
      manager,
      received,
      some,
      { ...call, count: rules ? count : shareOf(count, some.length) },
      (pool) => rules && cluster.forPool(rules, pool),
      added,
    );
  const done = ask(first);
  let isExceeded = await deadline.isExceeded(done);
  const needsMoreOffers = () => received.reduce((total, { bid }) => total + bid.offers.length, 0) < count;
  // A late pool must not hold up the auction, so the other pools are asked instead.
  const asksAll =
    others.length === 0 || (needsMoreOffers() && (isExceeded || received.every(({ bid }) => bid.decline)));
  const allDone = others.length > 0 && asksAll ? Promise.all([done, ask(others)]) : done;
  if (allDone !== done) isExceeded = await deadline.isExceeded(allDone);
  if (isExceeded && needsMoreOffers()) {
    deadline.onWaiting(received, silentOf(pools, received));
    await allDone;
  }
  const poolBids = [...received]; // Copy the list: bids that arrive later are ignored.
  const isComplete = poolBids.length === pools.length;
  const silent = isComplete ? NO_POOLS : silentOf(asksAll ? pools : first, poolBids);
  return { poolBids, isComplete, silent, pools: pools.length, count };
}

/** A pool in which a ScoringPolicy gives points is always queried, or the policy's best node could be missed. */
const withScoredPools = (
  [first, others]: readonly [readonly Pool[], readonly Pool[]],
  isScored: (pool: Pool) => boolean,
): [readonly Pool[], readonly Pool[]] => [
  [...first, ...others.filter(isScored)],
  others.filter((pool) => !isScored(pool)),
];

/**
 * The number of offers to request from each pool: twice an even share. Similar pools win similar shares, so this is
 * rarely too few; if it is, another call follows.
 */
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

async function queryPools(
  manager: PoolManager,
  poolBids: PoolBid[],
  pools: readonly Pool[],
  call: Call,
  rulesOf: (pool: Pool) => CallForBids['rules'] | undefined,
  added: ReadonlyMap<Pool, ReturnType<CallAdditions>> | undefined,
): Promise<void> {
  const ask = async (pool: Pool) => {
    const rules = rulesOf(pool);
    const message: CallForBids = { ...call, assignment: manager.versionOf(pool), ...(rules ? { rules } : {}) };
    try {
      const bid = await manager.bidder(pool).bid(withAdditions(message, added?.get(pool)), BID_BUDGET_MS);
      if (bid.kind === 'bid') {
        if (bid.digest) pool.digest = { ...bid.digest };
        poolBids.push({ pool, bid });
      } else manager.onNotBound(pool);
    } catch {
      // A missing answer is not a decline: the pool is reported as silent.
    }
  };
  await Promise.all(pools.map(ask));
}

/**
 * Keeps a pool's digest current between bids: `sign` is 1 for an awarded pod and -1 for a removed one. After a removal
 * the largest free capacity is unknown, so it is treated as unlimited.
 */
export function adjustDigest({ digest }: Pool, { request }: Pick<UnboundPod, 'request'>, sign: 1 | -1): void {
  if (!digest) return;
  digest.usedCpuMillis += sign * request.scoredCpuMillis;
  digest.usedMemoryBytes += sign * request.scoredMemoryBytes;
  if (sign > 0) return;
  digest.freeCpuMillisMost = Number.POSITIVE_INFINITY;
  digest.freeMemoryBytesMost = Number.POSITIVE_INFINITY;
}
