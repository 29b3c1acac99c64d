/**
 * The auctioneer makes all placement decisions: it queues unbound pods, calls for bids and awards each pod to a node.
 * It also divides the nodes into pools. It has no snapshot: a new instance rebuilds its state from views. Address:
 * `auctioneer/main`.
 */
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import type {
  AuctioneerProtocol,
  AwardOutcome,
  Decline,
  ExternalBinding,
  RebindRequest,
} from '../../../schemas/messages/auction.js';
import type { Explanation, ExplainPlacement } from '../../../schemas/messages/placement.js';
import type { PodClaims, PodOnNode } from '../../../schemas/messages/prepared-claims.js';
import type { Guard } from '../../../schemas/messages/resource.js';
import type { Actor, ActorContext } from '../../../runtime/actor/actor.js';
import { sleep, type Timer } from '../../../runtime/process/clock.js';
import type { View } from '../../../runtime/views/view.js';
import { Awards, type Placement } from './awards.js';
import { adjustDigest } from './bid-round.js';
import { LazyDevices } from '../devices/lazy-devices.js';
import { AuctionHistory } from '../explaining/auction-history.js';
import { Explainer } from '../explaining/explainer.js';
import { GroupAuction } from './group-auction.js';
import { type RoundDependencies, Rounds } from './rounds.js';
import { type NodeFacts, nodeFactsView } from '../facts/node-facts.js';
import { LazyPolicies, policyDefinitionsView } from '../policies/lazy-policies.js';
import { Preemptor, type PreemptorCallbacks } from '../preemption/preemptor.js';
import { type PodBatch, PendingPods } from '../queue/pending-pods.js';
import { ANY_CAUSE, cause, causesOfNode, wakeCausesOf } from '../queue/wake-causes.js';
import { PoolManager } from './pool-manager.js';
import {
  type BoundPod,
  boundPodsView,
  lostPodsView,
  type UnboundPod,
  unboundPodsView,
} from '../facts/scheduling-views.js';
import { compiledProfile } from '../profiles/compiled-profile.js';
import { defaultConfiguration, type SchedulerConfiguration } from '../profiles/default-profile.js';
import { ImageSpread } from '../scores/image-locality.js';
import { ClusterState } from '../topology/cluster-state.js';
import { Rebalancer } from '../rebalancing/rebalancer.js';
import { noHold, RecoveryHold, type RecoveryHoldOptions } from './recovery-hold.js';
import { SilentPoolReporter } from './silent-pool-reporter.js';
import { PodStatusWriter } from './pod-status-writer.js';
import { VolumeWaits } from '../volumes/volume-waits.js';
import type { SchedulerMetrics } from './scheduler-metrics.js';
import { attribute, contain } from '../../../runtime/containment/containment.js';
import { SCHEDULER_COMPONENT, schedulingWork, viewWork } from '../../../runtime/containment/work.js';

const BATCH_PODS_MAX = 1024;
const RETRY_DELAY_MS = 200;
/** All waiting pods are retried at this interval, in case no wake-up cause covers the event that would help them. */
const FLUSH_INTERVAL_MS = 300_000;

export class AuctioneerActor implements Actor, AuctioneerProtocol {
  readonly #pending: PendingPods;
  readonly #pools: PoolManager;
  readonly #awards: Awards;
  readonly #images = new ImageSpread();
  readonly #statusWriter: PodStatusWriter;
  readonly #guard: Guard;
  readonly #hold: RecoveryHold;
  #holdReleased: Promise<void> = Promise.resolve();
  readonly #subscriptions: (() => void)[] = [];
  readonly #stopped = new AbortController();
  #nodes!: View<NodeFacts>;
  #unbound!: View<UnboundPod>;
  #bound!: View<BoundPod>;
  #preemptor: Preemptor | undefined;
  #rebalancer: Rebalancer | undefined;
  #cluster!: ClusterState;
  #rounds!: Rounds;
  #explainer!: Explainer;
  #groups!: GroupAuction;
  #volumeWaits!: VolumeWaits;
  #devices!: LazyDevices;
  #policies!: LazyPolicies;
  #isBusy = false;
  #isScheduled = false;
  #flushTimer: Timer | undefined;
  #backoffTimer: Timer | undefined;
  #recheckTimer: Timer | undefined;

  constructor(
    private readonly self: ActorContext,
    private readonly hold: RecoveryHoldOptions = noHold,
    private readonly configuration: SchedulerConfiguration = defaultConfiguration,
    poolNodesMax?: number,
    private readonly metrics?: SchedulerMetrics,
  ) {
    this.#pending = new PendingPods(self.clock, configuration);
    this.#hold = new RecoveryHold(self, hold);
    this.#guard = { name: `auctioneer/${self.name}`, value: self.token };
    this.#statusWriter = new PodStatusWriter(self, (pod, decline) => this.#policies.notesOn(pod, decline));
    const { signal } = this.#stopped;
    const profiles = [...configuration.profiles.values()];
    this.#pools = new PoolManager(self, profiles, signal, () => this.#wake(ANY_CAUSE), poolNodesMax);
    this.#awards = new Awards(self, this.#pools, this.#guard, signal, {
      onNotBound: (won) => this.#releasePlacement(won),
      onRefused: ({ pod }) => {
        this.#pending.cancelAward(pod.uid);
        this.#schedule();
      },
    });
  }

  async start(): Promise<void> {
    const { views } = this.self;
    await this.#awards.acquireGuard();
    let policyDefinitions: View<string>;
    [this.#nodes, this.#unbound, this.#bound, policyDefinitions] = await Promise.all([
      views.of(nodeFactsView),
      views.of(unboundPodsView),
      views.of(boundPodsView),
      views.of(policyDefinitionsView),
    ]);
    await Promise.all([this.#nodes.fresh(), this.#unbound.fresh(), this.#bound.fresh()]);
    this.#devices = this.#createDevices();
    await this.#devices.open();
    // Nothing else may be awaited until the subscriptions exist, or the cluster state would miss changes.
    this.#cluster = await ClusterState.open(views, this.#nodes, this.#bound, this.configuration.profiles);
    this.#cluster.policies = this.#policies = this.#createPolicies();
    const dependencies = this.#roundDependencies();
    this.#rounds = new Rounds(dependencies);
    this.#volumeWaits = this.#createVolumeWaits();
    this.#cluster.devices = this.#devices;
    this.#explainer = new Explainer({ ...dependencies, bound: this.#bound });
    this.#groups = this.#createGroupAuction();
    this.#policies.follow(policyDefinitions, this.#stopped.signal);
    this.#pools.fill([...this.#nodes.all()].map(([key]) => key).sort());
    for (const [, { images }] of this.#nodes.all()) this.#images.add(images);
    for (const [, pod] of this.#unbound.all())
      attribute(this.self, viewWork('pods', pod.key), () => this.#unboundChanged(undefined, pod));
    this.#subscriptions.push(
      this.#nodes.onChange(({ key, before, after }) => this.#nodeChanged(key, before, after)),
      this.#unbound.onChange(({ before, after }) => this.#unboundChanged(before, after)),
      this.#bound.onChange(({ before, after }) => this.#boundChanged(before, after)),
      this.#cluster.onNamespaces(() => this.#wake(cause.namespace)),
      this.#volumeWaits.subscribe(),
    );
    if (this.metrics && !this.#stopped.signal.aborted) this.#subscriptions.push(this.metrics.watch(this.#pending));
    this.#preemptor = await this.#startPreemptor();
    this.#rebalancer = await this.#startRebalancer();
    this.#devices.start();
    this.#scheduleFlush();
    void this.#pools.assignAll();
    const facts = [...this.#nodes.all()].map(([, node]) => node);
    this.#holdReleased = this.#hold.run(facts, this.#stopped.signal).then(() => this.#schedule());
    this.#schedule();
  }

  #roundDependencies(): RoundDependencies {
    return {
      self: this.self,
      pending: this.#pending,
      pools: this.#pools,
      cluster: this.#cluster,
      policies: this.#policies,
      images: this.#images,
      configuration: this.configuration,
      unbound: this.#unbound,
      history: new AuctionHistory(),
      silentPools: new SilentPoolReporter(this.self.clock, this.#statusWriter),
    };
  }

  #createVolumeWaits(): VolumeWaits {
    return new VolumeWaits(this.self, this.#cluster.volumes, this.#unbound, this.#pending, {
      award: (won) => this.#awards.send(won),
      onNominated: (won) => this.#placementNominated(won),
      onCancelled: (won) => this.#releasePlacement(won),
      wake: (causes) => this.#wake(causes),
    });
  }

  #createDevices(): LazyDevices {
    return new LazyDevices({
      self: this.self,
      nodes: this.#nodes,
      unbound: this.#unbound,
      pending: this.#pending,
      statusWriter: this.#statusWriter,
      profiles: this.configuration.profiles,
      holdMs: this.hold.holdMs,
      signal: this.#stopped.signal,
      award: (won) => this.#volumeWaits.awardOrWait(won),
      onNominated: (won) => this.#placementNominated(won),
      cancel: (won) => {
        this.#rounds.cancel(won);
        this.#wake(cause.podRemoved);
      },
      wake: (causes) => this.#wake(causes),
    });
  }

  #createPolicies(): LazyPolicies {
    return new LazyPolicies({
      self: this.self,
      configuration: this.configuration,
      pending: this.#pending,
      cluster: this.#cluster,
      nodes: this.#nodes,
      bound: this.#bound,
      unbound: this.#unbound,
      wake: (causes) => void (this.#stopped.signal.aborted || this.#wake(causes)),
    });
  }

  #createGroupAuction(): GroupAuction {
    return new GroupAuction({
      pending: this.#pending,
      cluster: this.#cluster,
      bound: this.#bound,
      rounds: this.#rounds,
      policies: this.#policies,
      delegate: (pod) => this.#devices.delegate(pod),
      sendAwards: (won) => this.#devices.awardOrWait(won),
      statusWriter: this.#statusWriter,
      decline: (pods, decline, dependsOnOtherPods) => this.#decline(pods, decline, dependsOnOtherPods),
    });
  }

  #startPreemptor(): Promise<Preemptor> {
    const callbacks: PreemptorCallbacks = {
      requestVictims: (request, pods) => this.#rounds.requestVictims(request, pods),
      unschedulable: (pod, decline, preemptionMessage, keepsNomination) =>
        this.#statusWriter.unschedulable(pod, decline, preemptionMessage, keepsNomination),
      nominated: (pod, decline, node, victims) => this.#statusWriter.nominated(pod, decline, node, victims),
      isEligible: ({ request }, node) => {
        const [facts, profile] = [this.#nodes.get(node), this.configuration.profiles.get(request.profile)!];
        return facts !== undefined && !compiledProfile(profile).checkEligibility(facts, request);
      },
      assume: (pod, node) => this.#cluster.award(pod, node),
      retry: ({ uid }) => {
        this.#pending.retry(uid);
        this.#scheduleBackoffExpiry();
        this.#schedule();
      },
    };
    return Preemptor.start(this.self, callbacks, this.#stopped.signal);
  }

  async #startRebalancer(): Promise<Rebalancer | undefined> {
    const { self, configuration } = this;
    const { rebalancing } = configuration;
    if (!rebalancing) return undefined;
    const dependencies = {
      self,
      configuration,
      nodes: this.#nodes,
      bound: this.#bound,
      cluster: this.#cluster,
      explainer: this.#explainer,
      isIdle: () => !this.#hold.isActive && this.#pending.ready === 0,
    };
    return Rebalancer.start(dependencies, rebalancing);
  }

  stop(): void {
    this.#rebalancer?.stop();
    this.#preemptor?.stop();
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#flushTimer?.cancel();
    this.#recheckTimer?.cancel();
    this.#backoffTimer?.cancel();
    this.#stopped.abort(new Error('the auctioneer was stopped'));
  }

  // Event handlers: changes that may make a pending pod schedulable.

  #unboundChanged(before: UnboundPod | undefined, now: UnboundPod | undefined): void {
    if (before && before.uid !== now?.uid) {
      this.#pending.remove(before.uid);
      this.self.turn.afterThisTurn(() => this.#cluster.releaseUnlessBound(before));
    }
    // The nomination was cleared or moved. Wake the pods that were declined because its capacity was reserved.
    if (before?.nominatedNode && before.nominatedNode !== now?.nominatedNode) {
      if (now && !now.nominatedNode && !this.#pending.isAwarded(now.uid)) this.#cluster.release(now);
      this.#wake(cause.podRemoved);
    }
    const profile = now && this.configuration.profiles.get(now.request.profile);
    if (!profile) return; // The pod belongs to another scheduler.
    const after = profile.preempts ? now : { ...now, neverPreempts: true };
    if (after.gated) {
      this.#pending.remove(after.uid);
      this.#statusWriter.gated(after);
      return;
    }
    const isSame =
      before?.uid === after.uid &&
      !before.gated &&
      before.request === after.request &&
      before.group === after.group &&
      before.priority === after.priority;
    if (isSame) this.#pending.refresh(after);
    else this.#pending.add(after);
    this.#schedule();
  }

  #nodeChanged(name: string, before: NodeFacts | undefined, after: NodeFacts | undefined): void {
    if (before?.images !== after?.images) this.#images.change(before?.images, after?.images);
    if (before?.signature === after?.signature) return;
    this.#cluster.nodeChanged(name, after);
    if (!before || !after) {
      if (after) this.#pools.add(name);
      else this.#pools.remove(name);
      void this.#pools.assignAll();
    }
    this.#wake(causesOfNode(before, after));
  }

  #boundChanged(before: BoundPod | undefined, after: BoundPod | undefined): void {
    this.#cluster.boundChanged(before, after);
    if (!before) this.#wake(cause.podAdded);
    // A resized pod is handled like the removal of one pod and the addition of another.
    else if (before.request.class !== after?.request.class) this.#requestChanged(before, after);
    // A terminating pod no longer counts for topology spread.
    else if (before.identity !== after.identity || before.isTerminating !== after.isTerminating)
      this.#wake(cause.podLabels);
  }

  /** Handles a bound pod that was resized or removed. */
  #requestChanged(before: BoundPod, after: BoundPod | undefined): void {
    const pool = this.#pools.of(before.node);
    if (pool) adjustDigest(pool, before, -1);
    if (pool && after) adjustDigest(pool, after, 1);
    this.#pending.wakeNominated(before.node);
    this.#wake(cause.podRemoved);
  }

  /** Wakes the pods that wait for any of `causes`, a bit mask of `cause`. */
  #wake(causes: number): void {
    if (causes !== 0) this.#pending.wake(causes);
    this.#scheduleBackoffExpiry();
    this.#schedule();
  }

  /** Activates the pods whose backoff has expired, and sets a timer for the next expiry. */
  #scheduleBackoffExpiry(): void {
    this.#backoffTimer?.cancel();
    // Round the delay up: a fraction of a millisecond may not advance the clock.
    const leftMs = this.#pending.flushBackoff();
    this.#backoffTimer =
      leftMs === undefined ? undefined : this.self.clock.after(Math.ceil(leftMs), () => this.#wake(0));
  }

  #scheduleFlush(): void {
    this.#flushTimer = this.self.clock.after(FLUSH_INTERVAL_MS, () => {
      this.#wake(ANY_CAUSE);
      this.#scheduleFlush();
    });
  }

  async #pause(): Promise<void> {
    await sleep(this.self.clock, RETRY_DELAY_MS, this.#stopped.signal).catch(() => {});
  }

  // Auction rounds.

  /**
   * Starts the auction loop after this turn, so that pods which arrive together are batched. Does nothing if it runs.
   */
  #schedule(): void {
    if (this.#isScheduled || this.#isBusy || this.#hold.isActive || this.#pending.ready === 0) return;
    this.#isScheduled = true;
    this.self.turn.afterThisTurn(() => {
      this.#isScheduled = false;
      void this.#work();
    });
  }

  async #work(): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      if (this.#policies.loading) await this.#policies.loading;
      while (this.#pending.ready > 0 && !this.#stopped.signal.aborted) {
        let isStuck = true;
        // A stall is attributed to the first pod of a batch, so a second one must hit a batch of one.
        const podsMax = this.self.containment?.hasRecentIncident(SCHEDULER_COMPONENT) ? 1 : BATCH_PODS_MAX;
        for (const batch of (this.#policies.queue?.fairQueue ?? this.#pending).batches(podsMax)) {
          if (await this.#tryAuction(batch)) isStuck = false;
          if (this.#stopped.signal.aborted) return;
        }
        // Events during the auction may have put pods into backoff, and no later event may come to set the timer.
        this.#scheduleBackoffExpiry();
        if (isStuck) await this.#pause(); // No bidder answered, so nothing was decided.
      }
    } finally {
      this.#isBusy = false;
    }
  }

  /**
   * Isolates failures: if a batch throws, its pods report the error and wait for any change while other batches go on.
   */
  async #tryAuction(batch: PodBatch): Promise<boolean> {
    const pods = this.#withoutSetAside(batch);
    if (pods.length === 0) return true;
    try {
      return await contain(this.self, schedulingWork(pods[0]!.key), () => this.#auction({ ...batch, pods }));
    } catch (error) {
      for (const pod of pods) this.#fail(pod, error);
      return true;
    }
  }

  #fail(pod: UnboundPod, error: unknown): void {
    this.#pending.wait(pod, ANY_CAUSE);
    this.#statusWriter.failed(pod, error);
  }

  /** Fails the pods that are set aside, and returns the others. A group is placed as a whole, so it fails as one. */
  #withoutSetAside({ pods, group }: PodBatch): readonly UnboundPod[] {
    const { containment } = this.self;
    const refusals = pods.map(({ key }) => containment?.refusalOf(schedulingWork(key)));
    const first = refusals.find(Boolean);
    if (!first) return pods;
    for (const [i, pod] of pods.entries()) if (group || refusals[i]) this.#fail(pod, refusals[i] ?? first);
    this.#recheckTimer ??= containment?.recheckLater(() => {
      this.#recheckTimer = undefined;
      this.#wake(cause.recheck);
    });
    return group ? [] : pods.filter((_, i) => !refusals[i]);
  }

  /** Auctions one batch. Returns false if nothing could be decided. */
  async #auction({ pods: ready, group, limit }: PodBatch): Promise<boolean> {
    await this.#pools.waitForAssignments();
    this.#policies.queue?.reservation?.review();
    const pods = this.#devices.admit(ready);
    if (pods.length === 0) return true;
    if (group) return this.#groups.auction(group, limit);
    let isDecided = false;
    for (const equivalent of this.#cluster.groupEquivalent(pods))
      if (await this.#auctionEquivalent(equivalent)) isDecided = true;
    return isDecided;
  }

  /** Repeats calls for bids on equivalent pods for as long as each call places at least one. */
  async #auctionEquivalent(pods: readonly UnboundPod[]): Promise<boolean> {
    let isDecided = false;
    let rest = pods;
    while (rest.length > 0 && !this.#stopped.signal.aborted) {
      const { clock } = this.self;
      const startedMs = clock.monotonic();
      const round = await this.#rounds.run(rest);
      const biddingMs = clock.monotonic() - startedMs;
      await this.#devices.awardOrWait(round.won);
      this.metrics?.observe('scheduled', round.won.length, biddingMs, clock.monotonic() - startedMs);
      if (round.decline) {
        this.metrics?.observe('unschedulable', round.rest.length, biddingMs, biddingMs);
        await this.#decline(round.rest, round.decline, round.dependsOnOtherPods);
        return true;
      }
      if (round.won.length === 0) return isDecided || round.rest.length === 0;
      isDecided = true;
      ({ rest } = round);
    }
    return isDecided;
  }

  // Awards.

  #releasePlacement({ pod, pool }: Placement): void {
    this.#cluster.release(pod);
    adjustDigest(pool, pod, -1);
    this.#wake(cause.podRemoved);
  }

  #placementNominated({ pod, node, pool }: Placement): void {
    adjustDigest(pool, pod, -1);
    // A pod of higher priority may have displaced the nomination in the meantime.
    if (this.#unbound.get(pod.key)?.nominatedNode !== node) this.#cluster.release(pod);
  }

  async bindOutside(binding: ExternalBinding): Promise<AwardOutcome> {
    await this.#holdReleased;
    return this.#bindToNode(binding);
  }

  explain({ key }: ExplainPlacement): Promise<Explanation> {
    return this.#explainer.explain(key);
  }

  podClaims(message: PodOnNode): Promise<PodClaims> {
    return this.#devices.podClaims(message);
  }

  async takeBack({ key, uid, node, storeGeneration }: RebindRequest): Promise<AwardOutcome> {
    if (!(await this.#hold.allowsTakeBack(storeGeneration)))
      return { kind: 'refused', why: 'the store has not lost any commits recently' };
    const lost = await this.self.views.of(lostPodsView);
    await lost.fresh();
    const pod = lost.get(key);
    if (pod?.uid !== uid) return { kind: 'gone' };
    const outcome = await this.#bindToNode({ ...pod, key, node }, true);
    // A bidder that has just started may not serve the node yet. An agent stops the running pod on a rejection, so
    // throw instead: the agent then retries until the take-back window closes.
    if (outcome.kind === 'refused') throw new ServiceUnavailableError(outcome.why);
    return outcome;
  }

  async #bindToNode(wanted: ExternalBinding, areRunning = false): Promise<AwardOutcome> {
    const { request, identity, key, uid, node, binding } = await this.#devices.delegateWhenLoaded(wanted);
    const pool = this.#pools.of(node);
    if (!pool) return { kind: 'refused', why: `node ${JSON.stringify(node)} not found` };
    await this.#pools.waitForAssignments([pool]);
    const award = { request, pods: [{ key, uid, node, binding }], guard: this.#guard, areRunning };
    this.#cluster.award({ uid, identity, request }, node);
    const outcome = await this.#awards.sendWithoutBid(pool, award);
    if (outcome.kind !== 'bound') this.#cluster.release({ uid });
    return outcome;
  }

  async #decline(pods: readonly UnboundPod[], decline: Decline, dependsOnOtherPods: boolean): Promise<void> {
    const wakeCauses = wakeCausesOf(decline.reasons);
    for (const pod of pods) this.#pending.wait(pod, wakeCauses);
    this.#devices.deallocate(pods);
    await this.#preemptor!.preempt(pods, decline, dependsOnOtherPods);
    const others = this.#policies.queue?.fairQueue?.alsoDeclined(pods, BATCH_PODS_MAX);
    if (!others?.length) return;
    for (const pod of others) this.#pending.wait(pod, wakeCauses);
    await this.#preemptor!.preempt(others, decline, dependsOnOtherPods);
  }
}
