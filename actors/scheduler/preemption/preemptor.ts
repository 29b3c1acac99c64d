/**
 * The auctioneer's side of preemption. For unschedulable pods, it finds the nodes on which evicting pods of lower
 * priority costs least. The node is written to the pod's `status.nominatedNodeName` before any victim is evicted, which
 * reserves the capacity against pods of equal or lower priority.
 */
import type { CallForVictims, Decline, VictimOffer, VictimsBid } from '../../../schemas/messages/auction.js';
import type { PodDisruptionBudget } from '../../../schemas/meta/object.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { View } from '../../../runtime/views/view.js';
import { type BoundPod, boundPodsView, type UnboundPod } from '../facts/scheduling-views.js';
import { histogram } from '../facts/reason-histogram.js';
import { budgetsView } from './budgets.js';
import { Evictions } from './evictions.js';
import { cheapest, outcomesOf } from './merge-victims.js';
import { setNominatedNode, type NominatedPod, nominatedPodsView } from '../queue/nominations.js';
import { NO_VICTIMS, NOT_HELPFUL } from './offer-victims.js';

export type VictimsAnswer = Extract<VictimsBid, { kind: 'victims' }>;
export type VictimsRequest = Pick<
  CallForVictims,
  'request' | 'identity' | 'priority' | 'count' | 'nominees' | 'leaving'
>;

/** Operations that the auctioneer provides. */
export interface PreemptorCallbacks {
  /** Requests preemption offers from the bidders. */
  requestVictims(request: VictimsRequest, pods: readonly UnboundPod[]): Promise<readonly VictimsAnswer[]>;
  /** Writes why the pod is unschedulable. Clears its nominated node unless `keepsNomination` is set. */
  unschedulable(pod: UnboundPod, decline: Decline, preemptionMessage: string, keepsNomination: boolean): void;
  /** Writes the pod's nominated node. Returns the revision, or undefined if the write failed. */
  nominated(pod: UnboundPod, decline: Decline, node: string, victims: number): Promise<number | undefined>;
  /** True if the node exists and passes the filters that do not depend on other pods, such as labels and taints. */
  isEligible(pod: UnboundPod, node: string): boolean;
  /** Counts the pod as placed on the node for the rules of other pods. */
  assume(pod: UnboundPod, node: string): void;
  /** Requeues a pod whose nominated node has no victims left to wait for. */
  retry(pod: UnboundPod): void;
}

const PREEMPTION_NEVER = 'not eligible due to preemptionPolicy=Never.';
const VICTIMS_TERMINATING = 'not eligible due to a terminating pod on the nominated node.';

const formatOutcomes = (nodes: number, outcomes: Readonly<Record<string, number>>): string =>
  `0/${nodes} nodes are available: ${histogram(outcomes)}.`;

const withoutVictims = ({ nodes, hopeless }: Decline): string =>
  formatOutcomes(nodes, { [NOT_HELPFUL]: hopeless, [NO_VICTIMS]: nodes - hopeless });

export class Preemptor {
  /** Priority → number of bound pods. */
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
   * Nominates nodes for as many of the declined, equivalent pods as possible, and writes each pod's status. Resolves
   * when the nominations are visible in the view; victims may still be terminating then. `dependsOnOtherPods` means
   * that each placement can affect the next.
   */
  async preempt(pods: readonly UnboundPod[], decline: Decline, dependsOnOtherPods: boolean): Promise<void> {
    const [first] = pods;
    if (!first) return;
    if (first.neverPreempts) return this.#reportUnschedulable(pods, decline, PREEMPTION_NEVER);
    if (decline.hopeless >= decline.nodes || !this.#hasLower(first.priority)) {
      return this.#reportUnschedulable(pods, decline, withoutVictims(decline));
    }
    const eligible = pods.filter((pod) => !this.#isWaitingForVictims(pod));
    const waiting = pods.filter((pod) => !eligible.includes(pod));
    for (const pod of waiting) {
      this.callbacks.assume(pod, pod.nominatedNode!);
      this.callbacks.unschedulable(pod, decline, VICTIMS_TERMINATING, true);
    }
    // Budgets and topology rules span pools, so with either the pods are handled one at a time.
    if (dependsOnOtherPods || this.budgets.size > 0) for (const pod of eligible) await this.#preemptFor([pod], decline);
    else await this.#preemptFor(eligible, decline);
  }

  #hasLower(priority: number): boolean {
    for (const bound of this.#priorities.keys()) if (bound < priority) return true;
    return false;
  }

  /**
   * True if the pod's victims are still terminating on an eligible node. On a dead node they might never finish, so the
   * pod does not wait for them there.
   */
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
    const victimsRequest = { request, identity, priority, count: pods.length, nominees, leaving };
    const answers = await this.callbacks.requestVictims(victimsRequest, pods);
    const offers = cheapest(answers, pods.length);
    const { nodes, outcomes } = outcomesOf(answers);
    const preemptionMessage = answers.length > 0 ? formatOutcomes(nodes, outcomes) : withoutVictims(decline);
    this.#reportUnschedulable(pods.slice(offers.length), decline, preemptionMessage);
    await Promise.all(offers.map((offer, i) => this.#nominate(pods[i]!, decline, offer)));
  }

  /** Also clears the pods' nominations, which no longer hold. */
  #reportUnschedulable(pods: readonly UnboundPod[], decline: Decline, preemptionMessage: string): void {
    for (const pod of pods) this.callbacks.unschedulable(pod, decline, preemptionMessage, false);
  }

  async #nominate(pod: UnboundPod, decline: Decline, { node, victims }: VictimOffer): Promise<void> {
    const revision = await this.callbacks.nominated(pod, decline, node, victims.length);
    if (revision === undefined) return; // The pod is gone or the write's outcome is unknown: evict nothing.
    await this.nominated.reached(revision);
    this.callbacks.assume(pod, node);
    for (const other of this.nominated.by('node', node))
      if (other.priority < pod.priority) this.#clearNomination(other);
    this.#evictions.start(pod, node, victims);
    if (!this.#evictions.hasTerminatingVictim(node, pod.priority)) this.callbacks.retry(pod);
  }

  /** Clears the nomination of a pod of lower priority, which may no longer fit on the node. */
  #clearNomination(pod: NominatedPod): void {
    setNominatedNode(this.self.client, pod, undefined).catch(() => {}); // The pod's next decline corrects it.
  }
}
