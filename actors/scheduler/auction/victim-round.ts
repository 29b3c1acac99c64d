/** Runs one call for preemption offers. */
import type { CallForVictims } from '../../../schemas/messages/auction.js';
import type { VictimsAnswer } from '../preemption/preemptor.js';
import type { PoolManager } from './pool-manager.js';
import type { Pool } from './pools.js';

const BID_BUDGET_MS = 5_000;
/** Covers more than the 10% of nodes that kube-scheduler examines, except in the largest clusters. */
const POOLS_QUERIED_FIRST = 4;

export type VictimCall = Omit<CallForVictims, 'assignment' | 'rules'>;

/** Returns the fields of the call that differ between pools. */
type PoolFields = (pool: Pool) => Pick<CallForVictims, 'rules' | 'besides'>;

/**
 * Queries the pools with the lowest `rank` first, and the remaining pools if there are too few offers that respect all
 * disruption budgets. Pools that do not answer are omitted from the result.
 */
export async function callForVictims(
  manager: PoolManager,
  call: VictimCall,
  fieldsOf: PoolFields,
  rank: (pool: Pool) => number,
): Promise<VictimsAnswer[]> {
  const served = manager.all.filter((pool) => pool.nodes.size > 0 && manager.isAssigned(pool));
  const ranked = served.map((pool) => ({ pool, at: rank(pool) })).sort((a, b) => a.at - b.at);
  const pools = ranked.map(({ pool }) => pool);
  const ask = (some: readonly Pool[]) => queryPools(manager, some, call, fieldsOf);
  const answers = await ask(pools.slice(0, POOLS_QUERIED_FIRST));
  const usable = answers.flatMap(({ offers }) => offers.filter(({ price }) => price.violations === 0));
  if (usable.length < call.count) answers.push(...(await ask(pools.slice(POOLS_QUERIED_FIRST))));
  return answers;
}

async function queryPools(
  manager: PoolManager,
  pools: readonly Pool[],
  call: VictimCall,
  fieldsOf: PoolFields,
): Promise<VictimsAnswer[]> {
  const answers: VictimsAnswer[] = [];
  const ask = async (pool: Pool) => {
    const message: CallForVictims = { ...call, assignment: manager.versionOf(pool), ...fieldsOf(pool) };
    try {
      const bid = await manager.bidder(pool).bidWithVictims(message, BID_BUDGET_MS);
      if (bid.kind === 'victims') answers.push(bid);
      else manager.onNotBound(pool);
    } catch {
      // The pool is queried again at the pod's next attempt.
    }
  };
  await Promise.all(pools.map(ask));
  return answers;
}
