/**
 * The auctioneer's side of preemption: for pods that nobody takes, the cheapest places that pods of lower priority would have to leave. The place is written into
 * the pod's status (nominatedNodeName) before anybody is asked to go; it counts as taken for pods of no higher priority.
 */
import type { CallForVictims, Decline, VictimOffer, VictimsBid } from '../../../schemas/messages/auction.js';
import type { PodDisruptionBudget } from '../../../schemas/meta/object.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { View } from '../../../runtime/views/view.js';
import { type BoundPod, boundPodsView, type UnboundPod } from '../facts/scheduling-views.js';
import { histogram } from '../auction/decline-message.js';
import { budgetsView } from './budgets.js';
import { Evictions } from './evictions.js';
import { cheapest, outcomesOf } from './merge-victims.js';
import { setNominatedNode, type NominatedPod, nominatedPodsView } from './nominations.js';
import { NO_VICTIMS, NOT_HELPFUL } from './offer-victims.js';

export type VictimsAnswer = Extract<VictimsBid, { kind: 'victims' }>;
export type VictimsRequest = Pick<
  CallForVictims,
  'request' | 'identity' | 'priority' | 'count' | 'nominees' | 'leaving'
>;

/** What the auctioneer does for it. */
export interface PreemptorCallbacks {
  /** Asks the bidders. */
  requestVictims(sought: VictimsRequest, pods: readonly UnboundPod[]): Promise<readonly VictimsAnswer[]>;
  /** Writes down why a pod waits. `helps`: what preemption has to say. */
  unschedulable(pod: UnboundPod, decline: Decline, preemptionMessage: string, keepsNomination: boolean): void;
  /** Writes down that a place is kept; answers the revision. */
  nominated(pod: UnboundPod, decline: Decline, node: string): Promise<number | undefined>;
  /** The node is there, and its labels, taints and cordon allow the pod. */
  isEligible(pod: UnboundPod, node: string): boolean;
  /** The place counts for what other pods ask. */
  assume(pod: UnboundPod, node: string): void;
  /** Nobody has to leave the place that is kept for it. */
  retry(pod: UnboundPod): void;
}

const NEVER = 'not eligible due to preemptionPolicy=Never.';
const VICTIMS_TERMINATING = 'not eligible due to a terminating pod on the nominated node.';

const formatOutcomes = (nodes: number, outcomes: Readonly<Record<string, number>>): string =>
  `0/${nodes} nodes are available: ${histogram(outcomes)}.`;

const withoutVictims = ({ nodes, hopeless }: Decline): string =>
  formatOutcomes(nodes, { [NOT_HELPFUL]: hopeless, [NO_VICTIMS]: nodes - hopeless });

export class Preemptor {
  /** The number of bound pods by their priority. */
  readonly #priorities = new Map<number, number>();
  readonly #unsubscribe: () => void;
  readonly #evictions: Evictions;

  private constructor(
    private readonly self: ActorContext,
    bound: View<BoundPod>,
    private readonly nominated: View<NominatedPod>,
    private readonly budgets: View<PodDisruptionBudget>,
    private readonly callbacks: PreemptorCallbacks,
    signal: AbortSignal,
  ) {
    this.#evictions = new Evictions(self, bound, signal);
    this.#unsubscribe = bound.onChange(({ before, after }) => {
      if (before?.priority === after?.priority) return;
      this.#count(before, -1);
      this.#count(after, 1);
    });
    for (const [, pod] of bound.all()) this.#count(pod, 1);
  }

  static async start(self: ActorContext, callbacks: PreemptorCallbacks, signal: AbortSignal): Promise<Preemptor> {
    const { views } = self;
    const [bound, nominated, budgets] = await Promise.all([
      views.of(boundPodsView),
      views.of(nominatedPodsView),
      views.of(budgetsView),
    ]);
    return new Preemptor(self, bound, nominated, budgets, callbacks, signal);
  }

  stop(): void {
    this.#unsubscribe();
  }

  #count(pod: BoundPod | undefined, by: 1 | -1): void {
    if (!pod) return;
    const count = (this.#priorities.get(pod.priority) ?? 0) + by;
    if (count === 0) this.#priorities.delete(pod.priority);
    else this.#priorities.set(pod.priority, count);
  }

  /**
   * For equal pods that were declined: finds places for as many as it can, and writes into each why it waits. Done when what it promised is written and seen;
   * victims are still going then. `isSocial`: where one is placed matters to the next.
   */
  async preempt(pods: readonly UnboundPod[], decline: Decline, dependsOnOtherPods: boolean): Promise<void> {
    const [first] = pods;
    if (!first) return;
    if (first.neverPreempts) return this.#reportUnschedulable(pods, decline, NEVER);
    if (decline.hopeless >= decline.nodes || !this.#hasLower(first.priority)) {
      return this.#reportUnschedulable(pods, decline, withoutVictims(decline));
    }
    const eligible = pods.filter((pod) => !this.#isWaitingForVictims(pod));
    const waiting = pods.filter((pod) => !eligible.includes(pod));
    for (const pod of waiting) {
      this.callbacks.assume(pod, pod.nominatedNode!);
      this.callbacks.unschedulable(pod, decline, VICTIMS_TERMINATING, true);
    }
    // What budgets allow is shared by all pools.
    if (dependsOnOtherPods || this.budgets.size > 0) for (const pod of eligible) await this.#preemptFor([pod], decline);
    else await this.#preemptFor(eligible, decline);
  }

  #hasLower(priority: number): boolean {
    for (const bound of this.#priorities.keys()) if (bound < priority) return true;
    return false;
  }

  /** Pods that are leaving a dead node may never be gone, so nothing waits for them. */
  #isWaitingForVictims(pod: UnboundPod): boolean {
    const { nominatedNode: node, priority } = pod;
    return (
      node !== undefined && this.#evictions.hasTerminatingVictim(node, priority) && this.callbacks.isEligible(pod, node)
    );
  }

  async #preemptFor(pods: readonly UnboundPod[], decline: Decline): Promise<void> {
    const [first] = pods;
    if (!first) return;
    const { request, identity, priority } = first;
    const nominees = pods.flatMap(({ uid, nominatedNode }) => (nominatedNode ? [uid] : []));
    const leaving = this.#evictions.inFlight();
    const sought = { request, identity, priority, count: pods.length, nominees, leaving };
    const answers = await this.callbacks.requestVictims(sought, pods);
    const offers = cheapest(answers, pods.length);
    const { nodes, outcomes } = outcomesOf(answers);
    const preemptionMessage = answers.length > 0 ? formatOutcomes(nodes, outcomes) : withoutVictims(decline);
    this.#reportUnschedulable(pods.slice(offers.length), decline, preemptionMessage);
    await Promise.all(offers.map((offer, i) => this.#nominate(pods[i]!, decline, offer)));
  }

  /** A promise that no longer holds is taken back. */
  #reportUnschedulable(pods: readonly UnboundPod[], decline: Decline, preemptionMessage: string): void {
    for (const pod of pods) this.callbacks.unschedulable(pod, decline, preemptionMessage, false);
  }

  async #nominate(pod: UnboundPod, decline: Decline, { node, victims }: VictimOffer): Promise<void> {
    const revision = await this.callbacks.nominated(pod, decline, node);
    if (revision === undefined) return; // Gone, or not known: whoever is in the way stays.
    await this.nominated.reached(revision);
    this.callbacks.assume(pod, node);
    for (const other of this.nominated.by('node', node))
      if (other.priority < pod.priority) this.#clearNomination(other);
    this.#evictions.start(pod, node, victims);
    if (!this.#evictions.hasTerminatingVictim(node, pod.priority)) this.callbacks.retry(pod);
  }

  /** Pods of lower priority may not fit there any longer. */
  #clearNomination(pod: NominatedPod): void {
    setNominatedNode(this.self.client, pod, undefined).catch(() => {}); // The next decline writes it again.
  }
}
