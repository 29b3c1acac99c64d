/**
 * Selects the pools that a call for bids queries first: the emptiest of those that may fit the pod. Pods thus spread
 * over all pools although each call queries only a few. `MostAllocated` profiles prefer the fullest pools.
 */
import type { CallForBids, PodRequest, PoolDigest } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { namedNodes } from '../filters/node-affinity.js';
import { type Domains, domainsOf, pointsOf, checkTopology } from '../topology/topology-rules.js';
import { checkStorageAndDevices, type LiveRules } from '../topology/live-rules.js';
import type { ClusterState } from '../topology/cluster-state.js';
import { hasMatchingNode } from './pool-affinity.js';
import type { Pool } from './pools.js';

const POOLS_QUERIED_FIRST = 4;
/** For a small batch, fewer pools are enough to find good nodes. */
const POOLS_QUERIED_FIRST_FOR_FEW = 2;
const FEW_PODS = 64;
/** With topology scores, the pools to query are the best among this multiple of their number. */
const CHOICES = 2;

interface Ranked {
  readonly pool: Pool;
  /** 0 if one of the pool's nodes may fit the pod; 1 if none is known to. */
  readonly tier: 0 | 1;
  readonly load: number;
  readonly tieBreak: number;
}

/** Returns the pools to query first, and the remaining pools. */
export function choosePools(
  pools: readonly Pool[],
  { request, count }: Pick<CallForBids, 'request' | 'count'>,
  rules: LiveRules | undefined,
  cluster: ClusterState,
  profile: SchedulerProfile,
  random: () => number,
): [readonly Pool[], readonly Pool[]] {
  const queriedFirst = poolsQueriedFirst(pools.length, count, profile);
  if (pools.length <= queriedFirst) return [[...pools], []];
  const named = namedNodes(request);
  if (named) return partitionByNodes(pools, named);
  const emptiest = profile.scoring.type === 'MostAllocated' ? -1 : 1;
  const ranked = pools.map((pool): Ranked => {
    const mayFit = hasRoom(pool.digest, request) && hasMatchingNode(pool, request, cluster.locations);
    const load = pool.digest ? emptiest * loadOf(pool.digest, request) : 0;
    return { pool, tier: mayFit ? 0 : 1, load, tieBreak: random() };
  });
  ranked.sort((a, b) => a.tier - b.tier || a.load - b.load || a.tieBreak - b.tieBreak);
  const sorted = ranked.map(({ pool }) => pool);
  const first = rules ? bestByRules(sorted, queriedFirst, rules, cluster) : sorted.slice(0, queriedFirst);
  return [first, sorted.filter((pool) => !first.includes(pool))];
}

function poolsQueriedFirst(pools: number, count: number, { percentageOfNodesToScore }: SchedulerProfile): number {
  if (percentageOfNodesToScore > 0) return Math.ceil((pools * percentageOfNodesToScore) / 100);
  return count <= FEW_PODS ? POOLS_QUERIED_FIRST_FOR_FEW : POOLS_QUERIED_FIRST;
}

/**
 * Among the first pools that the topology rules allow, returns those with the highest topology score. Falls back to the
 * first pools of `sorted` if the rules allow none.
 */
function bestByRules(
  sorted: readonly Pool[],
  queriedFirst: number,
  rules: LiveRules,
  cluster: ClusterState,
): readonly Pool[] {
  const wanted = rules.points.length > 0 ? queriedFirst * CHOICES : queriedFirst;
  const allowed: { pool: Pool; points: number }[] = [];
  for (const pool of sorted) {
    const points = bestPoints(pool, rules, cluster);
    if (points !== undefined && allowed.push({ pool, points }) === wanted) break;
  }
  if (allowed.length === 0) return sorted.slice(0, queriedFirst);
  allowed.sort((a, b) => b.points - a.points);
  return allowed.slice(0, queriedFirst).map(({ pool }) => pool);
}

function partitionByNodes(pools: readonly Pool[], nodes: ReadonlySet<string>): [Pool[], Pool[]] {
  const isWanted = (pool: Pool) => [...nodes].some((node) => pool.nodes.has(node));
  return [pools.filter(isWanted), pools.filter((pool) => !isWanted(pool))];
}

function hasRoom(digest: PoolDigest | undefined, { cpuMillis, memoryBytes }: PodRequest): boolean {
  return !digest || (digest.freeCpuMillisMost >= cpuMillis && digest.freeMemoryBytesMost >= memoryBytes);
}

/** The mean of the pool's CPU and memory utilization with one more such pod, where 1 is full. */
function loadOf(digest: PoolDigest, { scoredCpuMillis, scoredMemoryBytes }: PodRequest): number {
  const cpu = (digest.usedCpuMillis + scoredCpuMillis) / Math.max(digest.cpuMillis, 1);
  const memory = (digest.usedMemoryBytes + scoredMemoryBytes) / Math.max(digest.memoryBytes, 1);
  return (cpu + memory) / 2;
}

/**
 * Returns the highest topology score among the pool's allowed domains, or undefined if the rules allow none. Scores are
 * rounded so that nearly equal pools tie.
 */
function bestPoints(pool: Pool, rules: LiveRules, cluster: ClusterState): number | undefined {
  let best: number | undefined;
  for (const domains of domainsOfPool(pool, rules, cluster)) {
    if (checkTopology(rules, domains)) continue;
    if (rules.points.length === 0) return 0;
    best = Math.max(best ?? Number.NEGATIVE_INFINITY, Math.round(pointsOf(rules, domains)));
  }
  return best;
}

function* domainsOfPool(pool: Pool, rules: LiveRules, cluster: ClusterState): Iterable<Domains> {
  const [only] = rules.keys;
  if (rules.keys.length === 1) {
    for (const domain of cluster.domainsIn(pool, only!)) yield [domain];
    if (rules.spread.length + rules.affinity.length === 0) yield [undefined];
    return;
  }
  for (const name of pool.nodes) {
    const node = cluster.locations.nodes.get(name);
    if (node && checkStorageAndDevices(rules, node).length === 0) yield domainsOf(rules, node.labels);
  }
}
