/**
 * Collects pods that wait for a node, calls for bids on them, and awards: the one decider. Also keeps the pools. Address: `auctioneer/main`.
 * It keeps no snapshot: after a claim it rebuilds from its views.
 */
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import type {
  AuctioneerProtocol,
  AwardOutcome,
  Decline,
  OutsideBinding,
  TakingBack,
} from '../../../schemas/messages/auction.js';
import type { Explanation, ExplainPlacement } from '../../../schemas/messages/placement.js';
import type { Guard } from '../../../schemas/messages/resource.js';
import type { Actor, ActorContext } from '../../../runtime/actor/actor.js';
import { sleep, type Timer } from '../../../runtime/process/clock.js';
import type { View } from '../../../runtime/views/view.js';
import { Awards, type Won } from './awards.js';
import { noteAwarded } from './bid-round.js';
import { AuctionMemory } from '../explaining/auction-memory.js';
import { Explainer } from '../explaining/explainer.js';
import { GroupAuction } from './group-auction.js';
import { type RoundParts, Rounds } from './rounds.js';
import { type NodeFacts, nodeFactsView } from '../facts/node-facts.js';
import { Preemptor, type PreemptorEnds } from '../preemption/preemptor.js';
import { type PodBatch, PendingPods } from '../queue/pending-pods.js';
import { ANYTHING, cause, causesOfNode, wakesOf } from '../queue/wakes.js';
import { PoolKeeper } from './pool-keeper.js';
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
import { Neighbourhood } from '../topology/neighbourhood.js';
import { Rebalancer } from '../rebalancing/rebalancer.js';
import { noHold, RaiseHold, type RaiseHoldOptions } from './raise-hold.js';
import { Unheard } from './unheard.js';
import { Verdicts } from './verdicts.js';
import { VolumeWaits } from '../volumes/volume-waits.js';

const BATCH_PODS_MAX = 1024;
const PAUSE_MS = 200;
/** For what no wake-up foresaw. */
const LOOK_AGAIN_MS = 300_000;

export class AuctioneerActor implements Actor, AuctioneerProtocol {
  readonly #pending: PendingPods;
  readonly #pools: PoolKeeper;
  readonly #awards: Awards;
  readonly #images = new ImageSpread();
  readonly #verdicts: Verdicts;
  readonly #guard: Guard;
  readonly #hold: RaiseHold;
  #holding: Promise<void> = Promise.resolve();
  readonly #ends: (() => void)[] = [];
  readonly #stopped = new AbortController();
  #nodes!: View<NodeFacts>;
  #unbound!: View<UnboundPod>;
  #bound!: View<BoundPod>;
  #preemptor: Preemptor | undefined;
  #rebalancer: Rebalancer | undefined;
  #neighbourhood!: Neighbourhood;
  #rounds!: Rounds;
  #explainer!: Explainer;
  #groups!: GroupAuction;
  #volumeWaits!: VolumeWaits;
  #isBusy = false;
  #isDue = false;
  #lookAgain: Timer | undefined;
  #restEnds: Timer | undefined;

  constructor(
    private readonly self: ActorContext,
    hold: RaiseHoldOptions = noHold,
    private readonly configuration: SchedulerConfiguration = defaultConfiguration,
    poolNodesMax?: number,
  ) {
    this.#pending = new PendingPods(self.clock, configuration);
    this.#hold = new RaiseHold(self, hold);
    this.#guard = { name: `auctioneer/${self.name}`, value: self.token };
    this.#verdicts = new Verdicts(self);
    const { signal } = this.#stopped;
    const profiles = [...configuration.profiles.values()];
    this.#pools = new PoolKeeper(self, profiles, signal, () => this.#wake(ANYTHING), poolNodesMax);
    this.#awards = new Awards(self, this.#pools, this.#guard, signal, {
      lost: (won) => this.#lost(won),
      refused: ({ pod }) => {
        this.#pending.giveBack(pod.uid);
        this.#schedule();
      },
    });
  }

  async start(): Promise<void> {
    const { views } = this.self;
    await this.#awards.takeGuard();
    [this.#nodes, this.#unbound, this.#bound] = await Promise.all([
      views.of(nodeFactsView),
      views.of(unboundPodsView),
      views.of(boundPodsView),
    ]);
    await Promise.all([this.#nodes.fresh(), this.#unbound.fresh(), this.#bound.fresh()]);
    this.#neighbourhood = await Neighbourhood.open(views, this.#nodes, this.#bound, this.configuration.profiles);
    const parts = this.#partsOfRounds();
    this.#rounds = new Rounds(parts);
    this.#volumeWaits = this.#openVolumeWaits();
    this.#explainer = new Explainer({ ...parts, bound: this.#bound });
    this.#groups = this.#openGroups();
    this.#pools.fill([...this.#nodes.all()].map(([key]) => key).sort());
    for (const [, { images }] of this.#nodes.all()) this.#images.add(images);
    for (const [, pod] of this.#unbound.all()) this.#consider(undefined, pod);
    this.#ends.push(
      this.#nodes.onChange(({ key, before, after }) => this.#nodeChanged(key, before, after)),
      this.#unbound.onChange(({ before, after }) => this.#consider(before, after)),
      this.#bound.onChange(({ before, after }) => this.#boundChanged(before, after)),
      this.#neighbourhood.onNamespaces(() => this.#wake(cause.namespace)),
      this.#volumeWaits.follow(),
    );
    this.#preemptor = await this.#startPreemptor();
    this.#rebalancer = await this.#startRebalancer();
    this.#lookAgainLater();
    void this.#pools.assignAll();
    const facts = [...this.#nodes.all()].map(([, node]) => node);
    this.#holding = this.#hold.run(facts, this.#stopped.signal).then(() => this.#schedule());
    this.#schedule();
  }

  #partsOfRounds(): RoundParts {
    return {
      self: this.self,
      pending: this.#pending,
      pools: this.#pools,
      neighbourhood: this.#neighbourhood,
      images: this.#images,
      configuration: this.configuration,
      unbound: this.#unbound,
      memory: new AuctionMemory(),
      unheard: new Unheard(this.self.clock, this.#verdicts),
    };
  }

  #openVolumeWaits(): VolumeWaits {
    return new VolumeWaits(this.self, this.#neighbourhood.volumes, this.#unbound, this.#pending, {
      award: (won) => this.#awards.give(won),
      kept: (won) => this.#kept(won),
      lost: (won) => this.#lost(won),
      wake: (causes) => this.#wake(causes),
    });
  }

  #openGroups(): GroupAuction {
    return new GroupAuction({
      pending: this.#pending,
      neighbourhood: this.#neighbourhood,
      bound: this.#bound,
      rounds: this.#rounds,
      give: (won) => this.#volumeWaits.give(won),
      verdicts: this.#verdicts,
      decline: (pods, decline, isSocial) => this.#decline(pods, decline, isSocial),
    });
  }

  #startPreemptor(): Promise<Preemptor> {
    const ends: PreemptorEnds = {
      ask: (sought, pods) => this.#rounds.askForVictims(sought, pods),
      unschedulable: (pod, decline, helps, isKept) => this.#verdicts.unschedulable(pod, decline, helps, isKept),
      nominated: (pod, decline, node) => this.#verdicts.nominated(pod, decline, node),
      isWelcome: ({ request }, node) => {
        const [facts, profile] = [this.#nodes.get(node), this.configuration.profiles.get(request.profile)!];
        return facts !== undefined && !compiledProfile(profile).whyUnwelcome(facts, request);
      },
      keep: (pod, node) => this.#neighbourhood.award(pod, node),
      free: ({ uid }) => {
        this.#pending.retry(uid);
        this.#restLater();
        this.#schedule();
      },
    };
    return Preemptor.start(this.self, ends, this.#stopped.signal);
  }

  async #startRebalancer(): Promise<Rebalancer | undefined> {
    const { self, configuration } = this;
    const { rebalancing } = configuration;
    if (!rebalancing) return undefined;
    const parts = {
      self,
      configuration,
      nodes: this.#nodes,
      bound: this.#bound,
      neighbourhood: this.#neighbourhood,
      explainer: this.#explainer,
      isIdle: () => !this.#hold.isOn && this.#pending.ready === 0,
    };
    return Rebalancer.start(parts, rebalancing);
  }

  stop(): void {
    this.#rebalancer?.stop();
    this.#preemptor?.stop();
    for (const end of this.#ends) end();
    this.#lookAgain?.cancel();
    this.#restEnds?.cancel();
    this.#stopped.abort(new Error('the auctioneer was stopped'));
  }

  // What could change the answer.

  #consider(before: UnboundPod | undefined, now: UnboundPod | undefined): void {
    if (before && before.uid !== now?.uid) {
      this.#pending.remove(before.uid);
      this.self.turn.afterThisTurn(() => this.#neighbourhood.releaseUnlessBound(before));
    }
    // A place that was kept is kept no more: for whoever found it taken meanwhile.
    if (before?.nominatedNode && before.nominatedNode !== now?.nominatedNode) {
      if (now && !now.nominatedNode && !this.#pending.isAwarded(now.uid)) this.#neighbourhood.release(now);
      this.#wake(cause.podGone);
    }
    const profile = now && this.configuration.profiles.get(now.request.profile);
    if (!profile) return; // Others are another scheduler's.
    const after = profile.preempts ? now : { ...now, neverPreempts: true };
    if (after.gated) {
      this.#pending.remove(after.uid);
      this.#verdicts.gated(after);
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
    this.#neighbourhood.nodeChanged(name, after);
    if (!before || !after) {
      if (after) this.#pools.add(name);
      else this.#pools.remove(name);
      void this.#pools.assignAll();
    }
    this.#wake(causesOfNode(before, after));
  }

  #boundChanged(before: BoundPod | undefined, after: BoundPod | undefined): void {
    this.#neighbourhood.boundChanged(before, after);
    if (!before) this.#wake(cause.podCame);
    // Resized: as if it had gone, and another had come.
    else if (before.request.class !== after?.request.class) this.#roomChanged(before, after);
    // A pod on its way out counts no more where pods are spread.
    else if (before.identity !== after.identity || before.isTerminating !== after.isTerminating)
      this.#wake(cause.podLabels);
  }

  /** A pod takes more or less room than before, or none. */
  #roomChanged(before: BoundPod, after: BoundPod | undefined): void {
    const pool = this.#pools.of(before.node);
    if (pool) noteAwarded(pool, before, -1);
    if (pool && after) noteAwarded(pool, after, 1);
    this.#pending.wakeNominated(before.node);
    this.#wake(cause.podGone);
  }

  /** Bits of `cause`. */
  #wake(causes: number): void {
    if (causes !== 0) this.#pending.wake(causes);
    this.#restLater();
    this.#schedule();
  }

  /** Pods that were woken before they had rested are ready later. */
  #restLater(): void {
    this.#restEnds?.cancel();
    // Less than a millisecond may be too little to move the clock.
    const leftMs = this.#pending.release();
    this.#restEnds = leftMs === undefined ? undefined : this.self.clock.after(Math.ceil(leftMs), () => this.#wake(0));
  }

  #lookAgainLater(): void {
    this.#lookAgain = this.self.clock.after(LOOK_AGAIN_MS, () => {
      this.#wake(ANYTHING);
      this.#lookAgainLater();
    });
  }

  async #pause(): Promise<void> {
    await sleep(this.self.clock, PAUSE_MS, this.#stopped.signal).catch(() => {});
  }

  // Rounds.

  /** Collects what this turn brings, and begins a round unless one is on. */
  #schedule(): void {
    if (this.#isDue || this.#isBusy || this.#hold.isOn || this.#pending.ready === 0) return;
    this.#isDue = true;
    this.self.turn.afterThisTurn(() => {
      this.#isDue = false;
      void this.#work();
    });
  }

  async #work(): Promise<void> {
    if (this.#isBusy || this.#hold.isOn) return; // What was there at the start fell due before the hold began.
    this.#isBusy = true;
    try {
      while (this.#pending.ready > 0 && !this.#stopped.signal.aborted) {
        let isStuck = true;
        for (const batch of this.#pending.batches(BATCH_PODS_MAX)) {
          if (await this.#tryAuction(batch)) isStuck = false;
          if (this.#stopped.signal.aborted) return;
        }
        this.#restLater(); // What happened while pods were auctioned may have sent them to rest, and nothing else may ever happen.
        if (isStuck) await this.#pause(); // Bidders were silent: nothing is concluded from that.
      }
    } finally {
      this.#isBusy = false;
    }
  }

  /** A batch that breaks an invariant must not hold up the others: its pods wait for a change. */
  async #tryAuction(batch: PodBatch): Promise<boolean> {
    try {
      return await this.#auction(batch);
    } catch (error) {
      for (const pod of batch.pods) {
        this.#pending.wait(pod, ANYTHING);
        this.#verdicts.failed(pod, error);
      }
      return true;
    }
  }

  /** Answers false where nothing could be concluded. */
  async #auction({ pods, group }: PodBatch): Promise<boolean> {
    await this.#pools.waitForAssignments();
    if (group) return this.#groups.auction(group);
    let isDecided = false;
    for (const alike of this.#neighbourhood.alike(pods)) if (await this.#auctionAlike(alike)) isDecided = true;
    return isDecided;
  }

  /** Call after call, as long as each places some. */
  async #auctionAlike(pods: readonly UnboundPod[]): Promise<boolean> {
    let isDecided = false;
    let rest = pods;
    while (rest.length > 0 && !this.#stopped.signal.aborted) {
      const round = await this.#rounds.run(rest);
      await this.#volumeWaits.give(round.won);
      if (round.decline) {
        await this.#decline(round.rest, round.decline, round.isSocial);
        return true;
      }
      if (round.won.length === 0) return isDecided || round.rest.length === 0;
      isDecided = true;
      ({ rest } = round);
    }
    return isDecided;
  }

  // Awards.

  #lost({ pod, pool }: Won): void {
    this.#neighbourhood.release(pod);
    noteAwarded(pool, pod, -1);
    this.#wake(cause.podGone);
  }

  #kept({ pod, node, pool }: Won): void {
    noteAwarded(pool, pod, -1);
    // Somebody more important may have taken it meanwhile.
    if (this.#unbound.get(pod.key)?.nominatedNode !== node) this.#neighbourhood.release(pod);
  }

  async bindOutside(binding: OutsideBinding): Promise<AwardOutcome> {
    await this.#holding;
    return this.#bindThere(binding);
  }

  explain({ key }: ExplainPlacement): Promise<Explanation> {
    return this.#explainer.explain(key);
  }

  async takeBack({ key, uid, node, storeGeneration }: TakingBack): Promise<AwardOutcome> {
    if (!(await this.#hold.takesBack(storeGeneration)))
      return { kind: 'refused', why: 'the store has lost nothing lately' };
    const lost = await this.self.views.of(lostPodsView);
    await lost.fresh();
    const pod = lost.get(key);
    if (pod?.uid !== uid) return { kind: 'gone' };
    const outcome = await this.#bindThere({ ...pod, key, node }, true);
    // A bidder that has just started may not serve the node yet. An agent that is refused for good stops the running pod, so this error has it ask again, for as long as pods are taken back.
    if (outcome.kind === 'refused') throw new ServiceUnavailableError(outcome.why);
    return outcome;
  }

  async #bindThere(wanted: OutsideBinding, areRunning = false): Promise<AwardOutcome> {
    const { request, identity, key, uid, node, binding } = wanted;
    const pool = this.#pools.of(node);
    if (!pool) return { kind: 'refused', why: `node ${JSON.stringify(node)} not found` };
    await this.#pools.waitForAssignments([pool]);
    const award = { request, pods: [{ key, uid, node, binding }], guard: this.#guard, areRunning };
    this.#neighbourhood.award({ uid, identity, request }, node);
    const outcome = await this.#awards.giveWithoutBid(pool, award);
    if (outcome.kind !== 'bound') this.#neighbourhood.release({ uid, identity, request });
    return outcome;
  }

  async #decline(pods: readonly UnboundPod[], decline: Decline, isSocial: boolean): Promise<void> {
    const wakes = wakesOf(decline.reasons);
    for (const pod of pods) this.#pending.wait(pod, wakes);
    await this.#preemptor!.help(pods, decline, isSocial);
  }
}
