/** Which pools a call asks first: those that may have room, and the emptiest of these, so that pods spread over all though few are asked; of a profile that packs, the fullest. */
import type { CallForBids, PodRequest, PoolDigest } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { namedNodes } from '../filters/node-affinity.js';
import { type Domains, domainsOf, pointsOf, checkTopology } from '../topology/topology-rules.js';
import type { LiveRules } from '../topology/live-rules.js';
import type { ClusterState } from '../topology/cluster-state.js';
import { hasMatchingNode } from './pool-affinity.js';
import type { Pool } from './pools.js';

const POOLS_ASKED_FIRST = 4;
/** Few pods find a good place among fewer nodes, too. */
const POOLS_ASKED_FIRST_FOR_FEW = 2;
const FEW_PODS = 64;
/** The pools to ask are the best among this many times their number. */
const CHOICES = 2;

interface Ranked {
  readonly pool: Pool;
  /** 0: its nodes may have a place; 1: as far as is known, none has. */
  readonly tier: 0 | 1;
  readonly load: number;
  readonly chance: number;
}

/** The ones to ask first, and the others. */
export function choosePools(
  pools: readonly Pool[],
  { request, count }: Pick<CallForBids, 'request' | 'count'>,
  rules: LiveRules | undefined,
  cluster: ClusterState,
  profile: SchedulerProfile,
  chance: () => number,
): [readonly Pool[], readonly Pool[]] {
  const askedFirst = poolsAskedFirst(pools.length, count, profile);
  if (pools.length <= askedFirst) return [[...pools], []];
  const named = namedNodes(request);
  if (named) return partitionByNodes(pools, named);
  const emptiest = profile.scoring.type === 'MostAllocated' ? -1 : 1;
  const ranked = pools.map((pool): Ranked => {
    const mayFit = hasRoom(pool.digest, request) && hasMatchingNode(pool, request, cluster.locations);
    const load = pool.digest ? emptiest * loadOf(pool.digest, request) : 0;
    return { pool, tier: mayFit ? 0 : 1, load, chance: chance() };
  });
  ranked.sort((a, b) => a.tier - b.tier || a.load - b.load || a.chance - b.chance);
  const sorted = ranked.map(({ pool }) => pool);
  const first = rules ? bestByRules(sorted, askedFirst, rules, cluster) : sorted.slice(0, askedFirst);
  return [first, sorted.filter((pool) => !first.includes(pool))];
}

function poolsAskedFirst(pools: number, count: number, { percentageOfNodesToScore }: SchedulerProfile): number {
  if (percentageOfNodesToScore > 0) return Math.ceil((pools * percentageOfNodesToScore) / 100);
  return count <= FEW_PODS ? POOLS_ASKED_FIRST_FOR_FEW : POOLS_ASKED_FIRST;
}

/** Those with the most points of the first that the rules allow; the first, where they allow none. */
function bestByRules(
  sorted: readonly Pool[],
  askedFirst: number,
  rules: LiveRules,
  cluster: ClusterState,
): readonly Pool[] {
  const wanted = rules.points.length > 0 ? askedFirst * CHOICES : askedFirst;
  const allowed: { pool: Pool; points: number }[] = [];
  for (const pool of sorted) {
    const points = bestPoints(pool, rules, cluster);
    if (points !== undefined && allowed.push({ pool, points }) === wanted) break;
  }
  if (allowed.length === 0) return sorted.slice(0, askedFirst);
  allowed.sort((a, b) => b.points - a.points);
  return allowed.slice(0, askedFirst).map(({ pool }) => pool);
}

function partitionByNodes(pools: readonly Pool[], nodes: ReadonlySet<string>): [Pool[], Pool[]] {
  const isWanted = (pool: Pool) => [...nodes].some((node) => pool.nodes.has(node));
  return [pools.filter(isWanted), pools.filter((pool) => !isWanted(pool))];
}

function hasRoom(digest: PoolDigest | undefined, { cpuMillis, memoryBytes }: PodRequest): boolean {
  return !digest || (digest.freeCpuMillisMost >= cpuMillis && digest.freeMemoryBytesMost >= memoryBytes);
}

/** With one such pod more, 0…1. */
function loadOf(digest: PoolDigest, { scoredCpuMillis, scoredMemoryBytes }: PodRequest): number {
  const cpu = (digest.usedCpuMillis + scoredCpuMillis) / Math.max(digest.cpuMillis, 1);
  const memory = (digest.usedMemoryBytes + scoredMemoryBytes) / Math.max(digest.memoryBytes, 1);
  return (cpu + memory) / 2;
}

/** The best points among the pool's domains that the rules allow; undefined if they allow none. Points are rounded, so that nearly equal ones are equal. */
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
    if (node && !rules.checkVolumes?.(node).length) yield domainsOf(rules, node.labels);
  }
}
