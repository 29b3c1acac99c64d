/**
 * A bidder bids for pods on behalf of one pool of nodes, and is the only actor that allocates their capacity. Address:
 * `bidder/<pool>`.
 */
import type {
  Assignment,
  Award,
  AwardedPod,
  AwardOutcome,
  Bid,
  BidderProtocol,
  CallForBids,
  CallForVictims,
  PodRequest,
  VictimsBid,
} from '../../../schemas/messages/auction.js';
import type { BidExplanation, CallForExplanation } from '../../../schemas/messages/placement.js';
import type { Guard } from '../../../schemas/messages/resource.js';
import { splitKey } from '../../../schemas/meta/object.js';
import type { Actor, ActorContext } from '../../../runtime/actor/actor.js';
import type { View, ViewChange } from '../../../runtime/views/view.js';
import { bindUntilKnown } from './binder.js';
import { digestOf } from './digest.js';
import { explainBid } from '../explaining/explain-bid.js';
import { BindWindow } from './bind-window.js';
import { Ledger } from './ledger.js';
import { type NodeFacts, nodeFactsView } from '../facts/node-facts.js';
import { findOffers } from './find-offers.js';
import { Nominations, nominatedPodsView } from '../queue/nominations.js';
import { VictimSearches } from '../preemption/victim-searches.js';
import { type CompiledProfile, compiledDefault, compiledProfile } from '../profiles/compiled-profile.js';
import { podImages } from '../scores/image-locality.js';
import { type BoundPod, boundPodsView, SCHEDULER } from '../facts/scheduling-views.js';
import { attribute } from '../../../runtime/containment/containment.js';
import { schedulingWork } from '../../../runtime/containment/work.js';

const nodeGuard = (node: string): string => `node/${node}`;

export class BidderActor implements Actor, BidderProtocol {
  readonly #ledger = new Ledger();
  readonly #stopped = new AbortController();
  /** Nodes that may be offered: this bidder holds their guard and has refreshed its views since acquiring it. */
  readonly #served = new Set<string>();
  /** The nodes of the latest assignment. */
  #wanted: ReadonlySet<string> = new Set();
  /** Binds in flight, by pod UID. A repeated award joins the existing bind. */
  readonly #binds = new Map<string, Promise<AwardOutcome>>();
  /**
   * Node name → function that unsubscribes from the node and its pods. Nodes that have left the pool stay subscribed,
   * because their pods are still in the ledger.
   */
  readonly #subscriptions = new Map<string, () => void>();
  /** The auctioneer's profiles, by `schedulerName`. */
  #profiles: ReadonlyMap<string, CompiledProfile> = new Map();
  /** Counter that makes the ask ID of each bind unique. */
  #bindRequests = 0;
  #assignment: string | undefined;
  #assigning: Promise<void> = Promise.resolve();
  #nodes!: View<NodeFacts>;
  #pods!: View<BoundPod>;
  #nominations!: Nominations;
  #victims!: VictimSearches;

  constructor(
    private readonly self: ActorContext,
    private readonly window = new BindWindow(),
  ) {}

  async start(): Promise<void> {
    const { views } = this.self;
    [this.#nodes, this.#pods] = await Promise.all([views.of(nodeFactsView), views.of(boundPodsView)]);
    this.#nominations = new Nominations(await views.of(nominatedPodsView));
    this.#victims = await VictimSearches.open(views);
  }

  /** Subscribes to one node and its pods. Subscribing every bidder to all pods would cost pods × pools. */
  #subscribe(node: string): void {
    if (this.#subscriptions.has(node)) return;
    const unsubscribeNode = this.#nodes.onChangeOf('key', node, ({ after }) => {
      if (!this.#served.has(node)) return;
      if (after) this.#ledger.setNode(after);
      else this.#ledger.dropNode(node);
    });
    const unsubscribePods = this.#pods.onChangeOf('node', node, (change) => this.#podChanged(change));
    this.#subscriptions.set(node, () => {
      unsubscribeNode();
      unsubscribePods();
    });
  }

  #podChanged({ before, after }: ViewChange<BoundPod>): void {
    if (before && before.uid !== after?.uid) this.#ledger.removeObserved(before.uid);
    if (after && (this.#served.has(after.node) || this.#ledger.has(after.uid))) this.#observe(after);
  }

  #observe({ uid, node, request }: BoundPod): void {
    this.#ledger.observe(uid, node, request);
  }

  stop(): void {
    for (const unsubscribe of this.#subscriptions.values()) unsubscribe();
    this.#stopped.abort(new Error('the bidder was stopped'));
  }

  /** Applies assignments one at a time, in order of arrival. */
  assign(message: Assignment): Promise<void> {
    const next = this.#assigning.then(() => this.#assign(message));
    this.#assigning = next.catch(() => {});
    return next;
  }

  async #assign({ version, nodes, profiles }: Assignment): Promise<void> {
    if (version === this.#assignment) return;
    this.#profiles = new Map(profiles.map((profile) => [profile.schedulerName, compiledProfile(profile)]));
    this.#wanted = new Set(nodes);
    for (const node of this.#served) {
      if (this.#wanted.has(node)) continue;
      this.#served.delete(node);
      this.#ledger.dropNode(node);
    }
    await this.#takeOver(nodes.filter((node) => !this.#served.has(node)));
    this.#assignment = version;
  }

  /**
   * Acquires the nodes' guards, then refreshes the views. In that order, no other bidder can bind to the nodes any
   * more, and the views contain every pod that others bound before.
   */
  async #takeOver(nodes: readonly string[]): Promise<void> {
    if (nodes.length === 0) return;
    for (const node of nodes) this.#subscribe(node);
    await this.self.setGuards('pods', new Map(nodes.map((node) => [nodeGuard(node), this.self.token])));
    await Promise.all([this.#nodes.fresh(), this.#pods.fresh()]);
    for (const node of nodes) {
      this.#served.add(node);
      for (const pod of this.#pods.by('node', node)) this.#observe(pod);
      const facts = this.#nodes.get(node);
      if (facts) this.#ledger.setNode(facts);
    }
  }

  /**
   * Reacquires a node's guard after a refused bind, since a lost guard would fail every later bind. This succeeds only
   * if this host still owns the shard. The node is not offered until the views contain what others bound to it, and is
   * not reacquired if it has moved to another pool meanwhile.
   */
  #reacquire(node: string): Promise<void> {
    if (!this.#served.delete(node)) return this.#assigning;
    this.#ledger.dropNode(node);
    this.#assigning = this.#assigning.then(async () => {
      if (this.#wanted.has(node) && !this.#served.has(node)) await this.#takeOver([node]);
    });
    this.#assigning = this.#assigning.catch(() => {
      this.#assignment = undefined; // Forces the auctioneer to send the assignment again.
    });
    return this.#assigning;
  }

  async bid(call: CallForBids): Promise<Bid> {
    if (!(await this.#isReadyFor(call))) return { kind: 'unassigned' };
    const { request, count, rules, imageSpread, policyScores } = call;
    const [profile, images] = [this.#profileOf(request), podImages(request.images, imageSpread)];
    const digest = digestOf(this.#ledger);
    const applied = this.#nominations.apply(this.#ledger, call);
    const wanted = { request, count, rules, policyScores, profile, images, preferred: applied.own };
    const placed = this.#attribute(call, () => findOffers(this.#ledger, wanted, this.self.random));
    applied.undo();
    return { kind: 'bid', digest, ...placed };
  }

  async explain(call: CallForExplanation): Promise<BidExplanation> {
    if (!(await this.#isReadyFor(call))) return { kind: 'unassigned' };
    const { request, rules, imageSpread, policyScores, without, runsOn } = call;
    const [profile, images] = [this.#profileOf(request), podImages(request.images, imageSpread)];
    const restore = without === undefined ? () => {} : this.#ledger.exclude(without);
    const applied = this.#nominations.apply(this.#ledger, call);
    const explained = explainBid(this.#ledger, { request, rules, policyScores, profile, images }, runsOn);
    applied.undo();
    restore();
    return { kind: 'explained', ...explained };
  }

  async bidWithVictims(call: CallForVictims): Promise<VictimsBid> {
    if (!(await this.#isReadyFor(call))) return { kind: 'unassigned' };
    const applied = this.#nominations.apply(this.#ledger, call);
    const bid = this.#attribute(call, () =>
      this.#victims.search(call, this.#profileOf(call.request), this.#ledger.nodes),
    );
    applied.undo();
    return bid;
  }

  #attribute<T>({ firstPod }: CallForBids, search: () => T): T {
    return firstPod === undefined ? search() : attribute(this.self, schedulingWork(firstPod), search);
  }

  async #isReadyFor({ podsRevision, assignment }: CallForBids): Promise<boolean> {
    await this.#assigning;
    if (assignment !== this.#assignment) return false;
    if (this.#pods.revision < podsRevision) await this.#pods.reached(podsRevision);
    return true;
  }

  /** Pods placed by another scheduler are checked against the filters of the default profile. */
  #profileOf({ profile }: PodRequest): CompiledProfile {
    return this.#profiles.get(profile) ?? compiledDefault;
  }

  async award(award: Award): Promise<readonly AwardOutcome[]> {
    return Promise.all(award.pods.map((pod) => this.#binds.get(pod.uid) ?? this.#acceptAward(pod, award)));
  }

  /** Reserves synchronously, so that every later bid and award sees the reservation. */
  #acceptAward(pod: AwardedPod, { request, guard, areRunning }: Award): Promise<AwardOutcome> {
    const node = this.#ledger.node(pod.node);
    if (!node) return Promise.resolve({ kind: 'refused', why: `${pod.node} is not served by ${this.self.name}` });
    if (!this.#ledger.has(pod.uid)) {
      const profile = this.#profileOf(request);
      // Other awards may have used the capacity since the bid.
      const failure = profile[areRunning ? 'checkCapacity' : 'checkFit'](node.facts, node.use, request);
      if (failure) return Promise.resolve({ kind: 'refused', why: `${pod.node}: ${failure.reasons.join(', ')}` });
      this.#ledger.reserve(pod.uid, pod.node, request);
    }
    // Both have deadlines: the end of the recovery hold, and the timeout of another scheduler's request.
    const window = areRunning || pod.binding ? undefined : this.window;
    const bind = this.#bind(pod, request, guard, window).finally(() => this.#binds.delete(pod.uid));
    this.#binds.set(pod.uid, bind);
    return bind;
  }

  async #bind(pod: AwardedPod, request: PodRequest, guard: Guard, window?: BindWindow): Promise<AwardOutcome> {
    const { key, uid, node, binding } = pod;
    const { client, clock, token } = this.self;
    const guards = [{ name: nodeGuard(node), value: token }, guard];
    const newId = () => `bind/${uid}/${node}/${token}/${++this.#bindRequests}`;
    const wanted = { key, uid, node, guards, binding };
    const outcome = await bindUntilKnown(client, clock, wanted, newId, this.#stopped.signal, window);
    switch (outcome.kind) {
      case 'bound':
        if (!binding) this.#recordEvent(pod, request); // Another scheduler records its own events.
        this.#releaseIfGone(uid, outcome.revision).catch(() => {}); // Fails only on stop, which discards the ledger.
        return { kind: 'bound' };
      case 'gone':
        this.#releaseReservation(uid);
        return outcome;
      case 'refused':
        this.#releaseReservation(uid);
        await this.#reacquire(node);
        return outcome;
    }
  }

  async #releaseIfGone(uid: string, revision: number): Promise<void> {
    await this.#pods.reached(revision);
    this.#ledger.releaseReservation(uid);
  }

  /** Releases the reservation of a pod that this bidder did not bind. A pod that the view shows bound stays counted. */
  #releaseReservation(uid: string): void {
    this.#ledger.releaseReservation(uid);
  }

  #recordEvent({ key, uid, node }: AwardedPod, { profile }: PodRequest): void {
    const { namespace, name } = splitKey(key);
    this.self.events.record({
      involved: { apiVersion: 'v1', kind: 'Pod', namespace, name, uid },
      type: 'Normal',
      reason: 'Scheduled',
      message: `Successfully assigned ${namespace}/${name} to ${node}`,
      component: this.#profiles.has(profile) ? profile : SCHEDULER,
    });
  }
}
