/**
 * The auctioneer's side of `explain-placement`: a dry-run auction of one pod across all pools. A bound pod is treated
 * as if it were not on its node. Nothing is reserved or awarded.
 */
import type { DomainRules } from '../../../schemas/messages/auction.js';
import type {
  HypotheticalAuction,
  BidExplanation,
  CallForExplanation,
  Explanation,
  NodesExplanation,
  PlacementExplanation,
  PodSchedulingState,
  PoolResponse,
} from '../../../schemas/messages/placement.js';
import type { ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import { scorePartOf } from '../../../schemas/placement/policy-texts.js';
import type { View } from '../../../runtime/views/view.js';
import type { Pool } from '../auction/pools.js';
import type { RoundDependencies } from '../auction/rounds.js';
import { podRequestOf } from '../facts/pod-request.js';
import { podIdentityOf } from '../facts/pod-identity.js';
import { type BoundPod, type UnboundPod, unboundPodOf } from '../facts/scheduling-views.js';
import { silentPool } from './auction-history.js';
import { mergeExplanations } from './explain-bid.js';

/** A pool that does not answer in time is reported as silent. The timeout is short because a user is waiting. */
const TIMEOUT_MS = 2_000;

export interface ExplainerDependencies extends RoundDependencies {
  readonly bound: View<BoundPod>;
}

type PoolAnswer = { readonly pool: Pool; readonly bid: NodesExplanation | undefined };

export class Explainer {
  constructor(private readonly dependencies: ExplainerDependencies) {}

  async explain(key: ObjectKey): Promise<Explanation> {
    const { self, configuration, history } = this.dependencies;
    const stored = await self.client.read('pods', key);
    if (!stored) return { kind: 'absent' };
    const pod = stored.object as Pod;
    const { spec, status, metadata } = pod;
    const request = podRequestOf(pod);
    const profiles = [...configuration.profiles.keys()];
    const standing = this.#schedulingStateOf(pod, profiles);
    const weights = configuration.profiles.get(request.profile)?.scores;
    const held = history.of(metadata.uid);
    const message = status?.conditions?.find(({ type }) => type === 'PodScheduled')?.message;
    return {
      kind: 'explained',
      pod: key,
      uid: metadata.uid,
      standing,
      schedulerName: request.profile,
      priority: spec.priority ?? 0,
      asks: { cpu: request.cpuMillis, memory: request.memoryBytes, ...request.others },
      identity: podIdentityOf(pod),
      profiles,
      ...(weights ? { weights } : {}),
      ...(spec.nodeName ? { node: spec.nodeName } : {}),
      ...(status?.nominatedNodeName ? { nominatedNode: status.nominatedNodeName } : {}),
      ...(message ? { message } : {}),
      ...(held ? { held } : {}),
      ...(standing === 'ended' || standing === 'foreign'
        ? {}
        : { ...this.#policiesOf(unboundPodOf(pod, key), weights), now: await this.now(pod, key) }),
    };
  }

  #policiesOf(
    pod: UnboundPod,
    weights: PlacementExplanation['weights'],
  ): Pick<PlacementExplanation, 'share' | 'reservation' | 'scoringPolicies' | 'weights'> {
    const { queue, scoring } = this.dependencies.policies;
    const share = queue?.fairQueue?.explain(pod);
    const reservation = queue?.reservation?.held?.explain(pod);
    const scoringPolicies = scoring?.explain(pod.identity) ?? [];
    const active = scoringPolicies.filter(({ state }) => state === 'active');
    const ofPolicies = Object.fromEntries(active.map(({ name, weight }) => [scorePartOf(name), weight]));
    return {
      ...(share && { share }),
      ...(reservation && { reservation }),
      ...(scoringPolicies.length > 0 && { scoringPolicies, weights: { ...weights, ...ofPolicies } }),
    };
  }

  #schedulingStateOf({ spec, status, metadata }: Pod, profiles: readonly string[]): PodSchedulingState {
    if (metadata.deletionTimestamp !== undefined || isTerminalPhase(status?.phase)) return 'ended';
    if (!profiles.includes(spec.schedulerName ?? 'default-scheduler')) return 'foreign';
    if (spec.nodeName) return 'bound';
    return (spec.schedulingGates ?? []).length > 0 ? 'gated' : 'waiting';
  }

  /** Runs a dry-run auction for the pod. Its `schedulerName` must name a configured profile. */
  async now(pod: Pod, key: ObjectKey): Promise<HypotheticalAuction> {
    const { pools: manager } = this.dependencies;
    const unbound = unboundPodOf(pod, key);
    const incoming = this.dependencies.cluster.devices?.delegate(unbound) ?? unbound;
    const pools = manager.all.filter(({ nodes }) => nodes.size > 0);
    const calls = this.#callsFor(incoming, pod.spec.nodeName || undefined, pools);
    const all = await Promise.all(pools.map((pool, i) => this.#queryPool(pool, calls[i]!)));
    const bids = all.flatMap(({ bid }) => bid ?? []);
    const silent = all.filter(({ bid }) => bid === undefined);
    return {
      ...mergeExplanations(bids, incoming.request),
      pools: all.map(summarizeAnswer),
      silentNodes: silent.reduce((sum, { pool }) => sum + pool.nodes.size, 0),
    };
  }

  /** Builds the calls for all pools synchronously, because the pod is removed from the topology counts meanwhile. */
  #callsFor(pod: UnboundPod, node: string | undefined, pools: readonly Pool[]): CallForExplanation[] {
    const { cluster, configuration, unbound, images, policies, pools: manager } = this.dependencies;
    const profile = configuration.profiles.get(pod.request.profile)!;
    const imageSpread = images.of(pod.request.images);
    const rulesOfAll = cluster.without(pod, () => {
      const rules = cluster.rulesFor(pod, profile);
      return rules && pools.map((pool): DomainRules => cluster.forPool(rules, pool));
    });
    const additions = policies.additionsFor([pod], true);
    const additionsOf = (pool: Pool) => {
      const added = additions?.(pool);
      // A gang's reservation does not take its own node from a running pod.
      return added?.besides ? { ...added, besides: added.besides.filter((slot) => slot.node !== node) } : added;
    };
    return pools.map((pool, i) => ({
      ...additionsOf(pool),
      request: pod.request,
      priority: pod.priority,
      count: 1,
      podsRevision: unbound.revision,
      assignment: manager.versionOf(pool),
      nominees: [pod.uid],
      ...(imageSpread ? { imageSpread } : {}),
      ...(rulesOfAll ? { rules: rulesOfAll[i]! } : {}),
      ...(node === undefined ? {} : { without: pod.uid, runsOn: node }),
    }));
  }

  /** A restarted bidder has no nodes, and there may never be a call for bids that reveals this. */
  async #queryPool(pool: Pool, call: CallForExplanation): Promise<PoolAnswer> {
    let bid = await this.#askBidder(pool, call);
    if (bid?.kind === 'unassigned') {
      this.dependencies.pools.onNotBound(pool);
      bid = await this.#askBidder(pool, call);
    }
    return { pool, bid: bid?.kind === 'explained' ? bid : undefined };
  }

  async #askBidder(pool: Pool, call: CallForExplanation): Promise<BidExplanation | undefined> {
    const { pools: manager } = this.dependencies;
    await manager.waitForAssignments([pool]);
    if (!manager.isAssigned(pool)) return undefined;
    return manager
      .bidder(pool)
      .explain(call, TIMEOUT_MS)
      .catch(() => undefined);
  }
}

function summarizeAnswer({ pool, bid }: PoolAnswer): PoolResponse {
  if (!bid) return silentPool(pool);
  const [best] = bid.best;
  return {
    pool: pool.name,
    nodes: bid.nodes,
    said: best ? 'offers' : 'declines',
    offers: bid.fitting,
    ...(best ? { best: best.total } : {}),
    ...(bid.reasons.length > 0
      ? { reasons: Object.fromEntries(bid.reasons.map(({ reason, nodes }) => [reason, nodes])) }
      : {}),
  };
}
