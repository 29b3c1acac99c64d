/**
 * Measures placement without commits: the work of the auctioneer and bidders from the call for bids to the
 * reservations, in one process with no messaging. The baseline is a plain scan of typed arrays.
 */
import { callForBids } from '../../actors/scheduler/auction/bid-round.js';
import { mergeByRules } from '../../actors/scheduler/auction/merge-by-rules.js';
import { mergeOffers } from '../../actors/scheduler/auction/merge-offers.js';
import type { PoolManager } from '../../actors/scheduler/auction/pool-manager.js';
import { type Pool, Pools } from '../../actors/scheduler/auction/pools.js';
import { digestOf } from '../../actors/scheduler/bidding/digest.js';
import { Ledger } from '../../actors/scheduler/bidding/ledger.js';
import { findOffers } from '../../actors/scheduler/bidding/find-offers.js';
import { type NodeFacts, nodeFacts } from '../../actors/scheduler/facts/node-facts.js';
import { type BoundPod, type UnboundPod, unboundPodsView } from '../../actors/scheduler/facts/scheduling-views.js';
import { compiledDefault } from '../../actors/scheduler/profiles/compiled-profile.js';
import { defaultConfiguration, defaultProfile } from '../../actors/scheduler/profiles/default-profile.js';
import { ClusterState } from '../../actors/scheduler/topology/cluster-state.js';
import { SystemRandom } from '../../runtime/process/random.js';
import type { Views } from '../../runtime/views/view.js';
import type { CallForBids } from '../../schemas/messages/auction.js';
import type { KubeObject, ObjectKey, Pod } from '../../schemas/meta/object.js';
import { answerParent } from '../harness/subprocess.js';
import { FixedView } from './fixed-view.js';
import { nodeOf, podOf, type PodTemplateName } from './templates.js';

export interface PlacementRun {
  readonly template: PodTemplateName;
  readonly nodes: number;
  readonly pods: number;
  /** Number of identical pods per call for bids. */
  readonly group: number;
}

export interface PlacementResult {
  /** CPU time per pod. */
  readonly oursMicros: number;
  readonly bareMicros: number;
}

const ZONES = ['zone1', 'zone2', 'zone3'];
const random = new SystemRandom();
const chance = () => random.next();

answerParent(async ({ template, nodes, pods, group }: PlacementRun): Promise<PlacementResult> => {
  const hall = await Hall.open(nodes);
  const waiting = Array.from({ length: pods }, (_, i) => unbound(template, i));
  const ours = await cpuOf(async () => {
    for (let placed = 0; placed < pods;) placed += await hall.auction(waiting.slice(placed, placed + group));
  });
  const scan = new BareScan(nodes);
  const { cpuMillis, memoryBytes } = waiting[0]!.request;
  const bare = await cpuOf(() => {
    for (let i = 0; i < pods; i++) scan.place(cpuMillis, memoryBytes);
  });
  return { oursMicros: ours / pods, bareMicros: bare / pods };
});

async function cpuOf(work: () => unknown): Promise<number> {
  const before = process.threadCpuUsage();
  await work();
  const { user, system } = process.threadCpuUsage(before);
  return user + system;
}

function unbound(template: PodTemplateName, number: number): UnboundPod {
  const pod = podOf(template, 'sched-1', `pod-${number}`) as unknown as Pod;
  const metadata = { ...pod.metadata, uid: `uid-${number}`, creationTimestamp: '2026-01-01T00:00:00Z' };
  return unboundPodsView.project({ ...pod, metadata } as KubeObject, `sched-1/pod-${number}` as ObjectKey)!;
}

/** An auction whose bidders are ledgers that respond immediately. */
class Hall {
  readonly #pools = new Pools();
  readonly #ledgers = new Map<Pool, Ledger>();
  readonly #manager: PoolManager;

  private constructor(
    nodes: FixedView<NodeFacts>,
    private readonly cluster: ClusterState,
  ) {
    this.#pools.fill([...nodes.all()].map(([name]) => name));
    for (const pool of this.#pools.all) {
      const ledger = new Ledger();
      for (const name of pool.nodes) ledger.setNode(nodes.get(name as ObjectKey)!);
      this.#ledgers.set(pool, ledger);
    }
    const bidder = (pool: Pool) => ({ bid: (call: CallForBids) => Promise.resolve(this.#bid(pool, call)) });
    this.#manager = {
      all: this.#pools.all,
      isServed: () => true,
      versionOf: () => '',
      bidder,
    } as unknown as PoolManager;
  }

  static async open(count: number): Promise<Hall> {
    const facts = Array.from({ length: count }, (_, i): [string, NodeFacts] => {
      return [`node-${i}`, nodeFacts(nodeOf(`node-${i}`, { zone: ZONES[i % ZONES.length]! }) as unknown as KubeObject)];
    });
    const nodes = new FixedView('nodes', facts);
    const views = { of: (spec: { type: string }) => Promise.resolve(new FixedView(spec.type, [])) } as unknown as Views;
    const bound = new FixedView<BoundPod>('pods', []);
    return new Hall(nodes, await ClusterState.open(views, nodes, bound, defaultConfiguration.profiles));
  }

  #bid(pool: Pool, { request, count, rules }: CallForBids) {
    const ledger = this.#ledgers.get(pool)!;
    const placed = findOffers(ledger, { request, count, rules, profile: compiledDefault }, random);
    return { kind: 'bid', digest: digestOf(ledger), ...placed };
  }

  /** Returns the number of pods placed. */
  async auction(pods: readonly UnboundPod[]): Promise<number> {
    const first = pods[0]!;
    const { cluster } = this;
    const rules = cluster.rulesFor(first, defaultProfile);
    const call = { request: first.request, priority: 0, count: pods.length, podsRevision: 0 };
    const { poolBids } = await callForBids(this.#manager, cluster, call, rules, defaultProfile, chance);
    const offers = poolBids.map(({ bid }) => bid.offers);
    let won = 0;
    const win = (bidder: number, node: string) => {
      const pod = pods[won++]!;
      cluster.award(pod, node);
      this.#ledgers.get(poolBids[bidder]!.pool)!.reserve(pod.uid, node, pod.request);
    };
    if (rules) {
      const labelsOf = (node: string) => cluster.locations.nodes.get(node)?.labels;
      mergeByRules(offers, pods.length, rules, labelsOf, chance, ({ bidder, node }) => win(bidder, node));
    } else for (const { bidder, node } of mergeOffers(offers, pods.length, chance)) win(bidder, node);
    if (won === 0) throw new Error(`no node accepts pods like ${first.key}`);
    return won;
  }
}

/**
 * The lower bound: for each pod, samples as many nodes as kube-scheduler does, starting where the last scan stopped,
 * and picks the best by LeastAllocated and BalancedAllocation.
 */
class BareScan {
  readonly #cpu: Float64Array;
  readonly #memory: Float64Array;
  readonly #pods: Int32Array;
  readonly #sample: number;
  #start = 0;

  constructor(private readonly nodes: number) {
    this.#cpu = new Float64Array(nodes);
    this.#memory = new Float64Array(nodes);
    this.#pods = new Int32Array(nodes);
    const percent = Math.max(5, 50 - nodes / 125);
    this.#sample = nodes <= 100 ? nodes : Math.max(100, Math.floor((nodes * percent) / 100));
  }

  place(cpu: number, memory: number): void {
    const cpus = this.#cpu;
    const memories = this.#memory;
    const pods = this.#pods;
    const nodes = this.nodes;
    const sample = this.#sample;
    let best = -1;
    let bestScore = -1;
    let found = 0;
    let at = this.#start;
    for (let seen = 0; seen < nodes && found < sample; seen++) {
      const usedCpu = (cpus[at]! + cpu) * PER_CPU;
      const usedMemory = (memories[at]! + memory) * PER_MEMORY;
      if (usedCpu <= 1 && usedMemory <= 1 && pods[at]! < PODS) {
        found++;
        const score = 200 - 50 * (usedCpu + usedMemory) - 50 * Math.abs(usedCpu - usedMemory);
        if (score > bestScore) {
          best = at;
          bestScore = score;
        }
      }
      if (++at === nodes) at = 0;
    }
    this.#start = at;
    if (best < 0) return;
    cpus[best]! += cpu;
    memories[best]! += memory;
    pods[best]!++;
  }
}

const PER_CPU = 1 / 4_000;
const PER_MEMORY = 1 / (32 * 1024 ** 3);
const PODS = 110;
