/**
 * Explains a bid in full: the per-plugin scores of nodes that fit, and every obstacle on the others. Does not modify
 * the ledger.
 */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodesExplanation, Obstacle, ReasonCount, ScoredNode } from '../../../schemas/messages/placement.js';
import type { Ledger, LedgerNode } from '../bidding/ledger.js';
import type { PlacementQuery } from '../bidding/find-offers.js';
import { type Domains, domainsOf, type TopologyRules, pointsOf, checkTopology } from '../topology/topology-rules.js';
import { localRules } from '../topology/local-rules.js';
import { barredNodeFilter, volumeScorer } from '../volumes/barred-nodes.js';
import { hurdlesOf, shortfallOf, type HurdleInput, hurdleInputOf } from './hurdles.js';

/** Limits on the size of an explanation. */
const BEST_MAX = 12;
const NAMES_MAX = 3;
const OBSTACLES_MAX = 16;

type ExplainQuery = Pick<PlacementQuery, 'request' | 'rules' | 'policyScores' | 'profile' | 'images'>;

/** Evaluates one pod against all nodes of the ledger. */
export function explainBid(ledger: Ledger, query: ExplainQuery, runsOn?: string): NodesExplanation {
  const explained = new ExplanationBuilder(query);
  for (const node of ledger.nodes) explained.addNode(node, node.facts.name === runsOn);
  return explained.result();
}

class ExplanationBuilder {
  readonly #input: HurdleInput;
  readonly #rules: TopologyRules | undefined;
  readonly #checkBarred: ReturnType<typeof barredNodeFilter>;
  readonly #scoreVolumes: ReturnType<typeof volumeScorer>;
  readonly #deviceScores: ReadonlyMap<string, number>;
  readonly #policyPoints: readonly (readonly [part: string, points: ReadonlyMap<string, number>])[];
  readonly #reasons = new Map<string, { nodes: number; names: string[] }>();
  readonly #obstacles = new Map<string, Obstacle>();
  readonly #fitting: ScoredNode[] = [];
  #nodes = 0;
  #runsOn: ScoredNode | undefined;

  constructor(private readonly query: ExplainQuery) {
    this.#input = hurdleInputOf(query.profile, query.request);
    this.#rules = query.rules && localRules(query.rules);
    this.#checkBarred = barredNodeFilter(query.rules?.barred);
    this.#scoreVolumes = volumeScorer(query.rules?.barred);
    this.#deviceScores = new Map(query.rules?.deviceScores);
    this.#policyPoints = (query.policyScores ?? []).map(({ part, points }) => [part, new Map(points)]);
  }

  addNode(node: LedgerNode, isCurrentNode: boolean): void {
    const { profile, request } = this.query;
    const { facts, use } = node;
    const rules = this.#rules;
    const domains = rules && domainsOf(rules, facts.labels);
    this.#nodes++;
    const failure =
      profile.checkFit(facts, use, request) ??
      this.#checkBarred(facts.name) ??
      (rules && checkTopology(rules, domains!));
    if (failure) {
      for (const reason of failure.reasons) this.#count(reason, facts.name);
      this.#addObstacle(node, domains);
      return;
    }
    const scored = this.#scoreNode(node, domains);
    this.#fitting.push(scored);
    if (isCurrentNode) this.#runsOn = scored;
  }

  #scoreNode({ facts, use }: LedgerNode, domains: Domains | undefined): ScoredNode {
    const { profile, request, images } = this.query;
    const volumes = this.#scoreVolumes && { VolumeBinding: this.#scoreVolumes(facts.name) };
    const devices = this.#deviceScores.has(facts.name) && { DynamicResources: this.#deviceScores.get(facts.name)! };
    const parts = {
      ...profile.breakdown(facts, use, request, images),
      ...this.#rulePoints(domains),
      ...volumes,
      ...devices,
      ...Object.fromEntries(this.#policyPoints.map(([part, points]) => [part, points.get(facts.name) ?? 0])),
    };
    const total = Object.values(parts).reduce((sum, points) => sum + points, 0);
    return { node: facts.name, total, parts };
  }

  #rulePoints(domains: Domains | undefined): Record<string, number> {
    const rules = this.#rules;
    if (!rules || !domains || rules.points.length === 0) return {};
    const of = (isSpread: boolean) => {
      const points = rules.points.filter((each) => each.isSpread === isSpread);
      return points.length === 0 ? undefined : pointsOf({ ...rules, points }, domains);
    };
    const [spread, affinity] = [of(true), of(false)];
    return {
      ...(spread === undefined ? {} : { PodTopologySpread: spread }),
      ...(affinity === undefined ? {} : { InterPodAffinity: affinity }),
    };
  }

  #count(reason: string, node: string): void {
    const counted = this.#reasons.get(reason) ?? { nodes: 0, names: [] };
    counted.nodes++;
    if (counted.names.length < NAMES_MAX) counted.names.push(node);
    this.#reasons.set(reason, counted);
  }

  #addObstacle({ facts, use }: LedgerNode, domains: Domains | undefined): void {
    const barred = this.#checkBarred(facts.name);
    const hurdles = hurdlesOf(this.#input, facts, use, { barred, rules: this.#rules, domains });
    const lacking: Record<string, number> = {};
    for (const { kind, what } of hurdles)
      if (kind === 'resource') lacking[what] = shortfallOf(what, this.#input, facts, use);
    const obstacle = {
      hurdles,
      nodes: 1,
      names: [facts.name],
      ...(Object.keys(lacking).length > 0 ? { lacking } : {}),
    };
    const key = JSON.stringify(hurdles);
    this.#obstacles.set(key, mergeObstacles(this.#obstacles.get(key), obstacle, this.query.request));
  }

  result(): NodesExplanation {
    return {
      nodes: this.#nodes,
      fitting: this.#fitting.length,
      best: this.#fitting.sort(byTotal).slice(0, BEST_MAX),
      reasons: [...this.#reasons].map(([reason, counted]) => ({ reason, ...counted })).sort(byNodes),
      obstacles: [...this.#obstacles.values()].sort(byEase).slice(0, OBSTACLES_MAX),
      ...(this.#runsOn ? { runsOn: this.#runsOn } : {}),
    };
  }
}

/** Merges the explanations of several pools. */
export function mergeExplanations(all: readonly NodesExplanation[], request: PodRequest): NodesExplanation {
  const reasons = new Map<string, ReasonCount>();
  const obstacles = new Map<string, Obstacle>();
  for (const each of all) {
    for (const count of each.reasons) {
      const { nodes = 0, names = [] } = reasons.get(count.reason) ?? {};
      const known = { nodes: nodes + count.nodes, names: [...names, ...count.names].slice(0, NAMES_MAX) };
      reasons.set(count.reason, { reason: count.reason, ...known });
    }
    for (const obstacle of each.obstacles) {
      const key = JSON.stringify(obstacle.hurdles);
      obstacles.set(key, mergeObstacles(obstacles.get(key), obstacle, request));
    }
  }
  const runsOn = all.find((each) => each.runsOn)?.runsOn;
  return {
    nodes: all.reduce((sum, { nodes }) => sum + nodes, 0),
    fitting: all.reduce((sum, { fitting }) => sum + fitting, 0),
    best: all
      .flatMap(({ best }) => best)
      .sort(byTotal)
      .slice(0, BEST_MAX),
    reasons: [...reasons.values()].sort(byNodes),
    obstacles: [...obstacles.values()].sort(byEase).slice(0, OBSTACLES_MAX),
    ...(runsOn ? { runsOn } : {}),
  };
}

function mergeObstacles(known: Obstacle | undefined, more: Obstacle, request: PodRequest): Obstacle {
  if (!known) return more;
  const [near, far] = distanceOf(more, request) < distanceOf(known, request) ? [more, known] : [known, more];
  return {
    ...near,
    nodes: known.nodes + more.nodes,
    names: [...near.names, ...far.names].slice(0, NAMES_MAX),
  };
}

/** How far a node is from fitting: the sum of its resource shortfalls, each as a fraction of the pod's request. */
function distanceOf({ lacking = {} }: Obstacle, { cpuMillis, memoryBytes, others }: PodRequest): number {
  const requested: Record<string, number> = { ...others, cpu: cpuMillis, memory: memoryBytes, pods: 1 };
  return Object.entries(lacking).reduce(
    (sum, [resource, lack]) => sum + lack / Math.max(requested[resource] ?? 1, 1),
    0,
  );
}

const byTotal = (a: ScoredNode, b: ScoredNode): number => b.total - a.total || (a.node < b.node ? -1 : 1);
const byNodes = (a: ReasonCount, b: ReasonCount): number => b.nodes - a.nodes || (a.reason < b.reason ? -1 : 1);

/** Sorts by the fewest required changes, then by the most nodes affected. */
const byEase = (a: Obstacle, b: Obstacle): number => a.hurdles.length - b.hurdles.length || b.nodes - a.nodes;
