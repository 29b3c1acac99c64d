/** Runs auction rounds: each calls for bids and chooses the winning offers. */
import type { Decline } from '../../../schemas/messages/auction.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { View } from '../../../runtime/views/view.js';
import type { AuctionHistory } from '../explaining/auction-history.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import type { LazyPolicies } from '../policies/lazy-policies.js';
import type { VictimsAnswer, VictimsRequest } from '../preemption/preemptor.js';
import type { SchedulerConfiguration } from '../profiles/default-profile.js';
import type { PendingPods } from '../queue/pending-pods.js';
import type { ImageSpread } from '../scores/image-locality.js';
import { checkStorageAndDevices, type LiveRules } from '../topology/live-rules.js';
import type { ClusterState } from '../topology/cluster-state.js';
import type { Placement } from './awards.js';
import { type Call, callForBids, adjustDigest, type PoolBid } from './bid-round.js';
import { mergeDeclines } from './decline-message.js';
import { mergeByRules } from './merge-by-rules.js';
import { mergeOffers, type Win } from './merge-offers.js';
import type { PoolManager } from './pool-manager.js';
import type { Pool } from './pools.js';
import { SoftDeadline, type BidDeadline } from './bid-deadline.js';
import type { SilentPoolReporter } from './silent-pool-reporter.js';
import { callForVictims } from './victim-round.js';

/** The result of one round. `decline` is set if every bidder has explained why it cannot place the `rest`. */
export interface Round {
  readonly won: readonly Placement[];
  readonly rest: readonly UnboundPod[];
  readonly decline?: Decline;
  /** True if topology rules, volumes or devices constrain the placement. */
  readonly dependsOnOtherPods: boolean;
}

const NOTHING_DONE: Round = { won: [], rest: [], dependsOnOtherPods: false };
const undecided = (rest: readonly UnboundPod[]): Round => ({ ...NOTHING_DONE, rest });

export interface RoundDependencies {
  readonly self: ActorContext;
  readonly pending: PendingPods;
  readonly pools: PoolManager;
  readonly cluster: ClusterState;
  readonly policies: LazyPolicies;
  readonly images: ImageSpread;
  readonly configuration: SchedulerConfiguration;
  readonly unbound: View<UnboundPod>;
  readonly history: AuctionHistory;
  readonly silentPools: SilentPoolReporter;
}

export class Rounds {
  constructor(private readonly dependencies: RoundDependencies) {}

  /**
   * Makes one call for bids and chooses the winners. Their placements are counted immediately, before any bidder
   * receives the award. `placed` lists placements of other pods that no bidder knows about yet.
   */
  async run(requested: readonly UnboundPod[], placed: readonly Placement[] = []): Promise<Round> {
    const first = requested.find(({ uid }) => this.dependencies.pending.isReady(uid));
    if (!first) return NOTHING_DONE;
    const fairQueue = this.dependencies.policies.queue?.fairQueue;
    if (fairQueue?.hasYielded) return undecided(requested);
    for (const pod of requested) if (pod.nominatedNode) this.dependencies.cluster.release(pod);
    const profile = this.dependencies.configuration.profiles.get(first.request.profile)!;
    const rejection = this.dependencies.cluster.volumes.preFilter(first, profile);
    if (rejection) return this.#refused(requested, rejection);
    const rules = this.dependencies.cluster.rulesFor(first, profile);
    if (rules?.devices?.rejection) return this.#refused(requested, rules.devices.rejection);
    const random = () => this.dependencies.self.random.next();
    const call = this.#callFor(first, requested, placed);
    const results = await callForBids(
      this.dependencies.pools,
      this.dependencies.cluster,
      call,
      rules,
      profile,
      random,
      this.#deadlineFor(requested),
      this.dependencies.policies.additionsFor(requested),
    );
    const { poolBids, isComplete, count } = results;
    const ready = requested.filter(({ uid }) => this.dependencies.pending.isReady(uid));
    if (fairQueue && poolBids.some(({ bid }) => bid.offers.length > 0) && fairQueue.yieldIfOvertaken())
      return undecided(ready);
    // The rules that apply to these pods may have changed while the call was in flight.
    const [pods = []] = this.dependencies.cluster.groupEquivalent(ready);
    const rulesNow = pods.length > 0 ? this.dependencies.cluster.rulesFor(pods[0]!, profile) : undefined;
    const won = this.#choose(pods.slice(0, count), poolBids, rulesNow);
    const winners = new Set(won.map(({ pod }) => pod));
    const rest = ready.filter((pod) => !winners.has(pod));
    // A round that placed nothing because bidders were silent will be repeated, so it is not recorded.
    if (won.length > 0 || isComplete)
      this.dependencies.history.record(this.dependencies.self.clock.now(), results, won, rest);
    const dependsOnOtherPods = rules !== undefined || rulesNow !== undefined;
    const round: Round = { won, rest, dependsOnOtherPods };
    if (isComplete) this.dependencies.silentPools.clear();
    if (rest.length === 0) return round;
    if (won.length === 0 && results.silent.length > 0)
      this.dependencies.silentPools.report(rest, poolBids, results.silent);
    const declines = poolBids.flatMap(({ bid }) => bid.decline ?? []);
    // The rest is not declined yet if a bidder had more to offer, if the pods are no longer equivalent, or if the
    // placements just made may change what the rules allow. Another round follows in those cases.
    const isExhausted = declines.length === poolBids.length && won.length < count && pods.length === ready.length;
    if (!isComplete || !isExhausted) return round;
    if (dependsOnOtherPods && poolBids.some(({ bid }) => bid.offers.length > 0)) return round;
    return { ...round, decline: mergeDeclines(declines) };
  }

  /** Declines the pods on all nodes without querying any bidder. */
  #refused(pods: readonly UnboundPod[], reason: string): Round {
    const { pending, cluster } = this.dependencies;
    const nodes = cluster.locations.nodes.size;
    const decline: Decline = { nodes, reasons: { [reason]: nodes }, hopeless: nodes, isOfPod: true };
    return { won: [], rest: pods.filter(({ uid }) => pending.isReady(uid)), decline, dependsOnOtherPods: false };
  }

  #deadlineFor(pods: readonly UnboundPod[]): BidDeadline {
    const { self, pending, silentPools } = this.dependencies;
    return new SoftDeadline(self.clock, (results, silent, forMs) => {
      const offers = results.reduce((sum, { bid }) => sum + bid.offers.length, 0);
      const rest = pods.filter(({ uid }) => pending.isReady(uid)).slice(offers);
      silentPools.report(rest, results, silent, forMs);
    });
  }

  #callFor(
    { key, request, priority }: UnboundPod,
    pods: readonly UnboundPod[],
    placed: readonly Placement[] = [],
  ): Call {
    const imageSpread = this.dependencies.images.of(request.images);
    const nominees = pods.flatMap(({ uid, nominatedNode }) => (nominatedNode ? [uid] : []));
    const placements = placed.map(({ pod, node }) => ({ uid: pod.uid, node, request: pod.request }));
    return {
      request,
      priority,
      count: pods.length,
      firstPod: key,
      podsRevision: this.dependencies.unbound.revision,
      ...(imageSpread ? { imageSpread } : {}),
      ...(nominees.length > 0 ? { nominees } : {}),
      ...(placements.length > 0 ? { besides: placements } : {}),
    };
  }

  /**
   * Requests preemption offers. Pools with a node nominated for one of the pods are queried first, since that node may
   * just have become free.
   */
  requestVictims(request: VictimsRequest, pods: readonly UnboundPod[]): Promise<readonly VictimsAnswer[]> {
    const profile = this.dependencies.configuration.profiles.get(request.request.profile)!;
    const rules = this.dependencies.cluster.rulesFor(pods[0]!, profile);
    const nominatedPools = new Set(pods.map(({ nominatedNode = '' }) => this.dependencies.pools.of(nominatedNode)));
    const call = { ...request, firstPod: pods[0]!.key, podsRevision: this.dependencies.unbound.revision };
    const reserved = this.dependencies.policies.reservedFrom(pods);
    const fieldsOf = (pool: Pool) => ({
      ...(rules && { rules: this.dependencies.cluster.forPool(rules, pool) }),
      ...reserved?.(pool),
    });
    return callForVictims(this.dependencies.pools, call, fieldsOf, (pool) =>
      nominatedPools.has(pool) ? -1 : this.dependencies.self.random.next(),
    );
  }

  /** Chooses the winning offers, and counts each placement immediately for the rules of other pods. */
  #choose(pods: readonly UnboundPod[], poolBids: readonly PoolBid[], rules: LiveRules | undefined): Placement[] {
    const offers = poolBids.map(({ bid }) => bid.offers);
    const random = () => this.dependencies.self.random.next();
    const won: Placement[] = [];
    const win = ({ bidder, node }: Win, i: number) => {
      const [pod, { pool }] = [pods[i]!, poolBids[bidder]!];
      this.dependencies.pending.award(pod);
      this.dependencies.cluster.award(pod, node);
      this.dependencies.cluster.volumes.choose(pod, node);
      if (rules?.devices) this.dependencies.cluster.devices?.scheduler?.choose(pod, node);
      adjustDigest(pool, pod, 1);
      won.push({ pod, node, pool });
    };
    const labelsOf = (name: string) => {
      const node = this.dependencies.cluster.locations.nodes.get(name);
      // Volumes and devices may have changed since the call.
      const isBarred = node && rules && checkStorageAndDevices(rules, node).length > 0;
      return isBarred ? undefined : node?.labels;
    };
    if (rules) mergeByRules(offers, pods.length, rules, labelsOf, random, win);
    else {
      const hasMore = (bidder: number) => poolBids[bidder]!.bid.decline === undefined;
      for (const [i, each] of mergeOffers(offers, pods.length, random, hasMore).entries()) win(each, i);
    }
    return won;
  }

  /** Cancels a placement that has not been sent to a bidder yet. */
  cancel({ pod, pool }: Placement): void {
    this.dependencies.cluster.release(pod);
    this.dependencies.cluster.volumes.forget(pod);
    this.dependencies.cluster.devices?.scheduler?.forget(pod.uid);
    adjustDigest(pool, pod, -1);
    this.dependencies.pending.cancelAward(pod.uid);
  }
}
