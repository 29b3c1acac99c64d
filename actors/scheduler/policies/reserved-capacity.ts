/**
 * The capacity that is reserved for one gang, and the pods from which it is kept. It exists only in the auctioneer.
 * Calls for other pods list its slots as `besides`, so that bidders count them as used.
 */
import type { ReservationExplanation } from '../../../schemas/messages/placement.js';
import type { UnboundPod } from '../facts/scheduling-views.js';
import { namedNodes } from '../filters/node-affinity.js';
import { compiledProfile } from '../profiles/compiled-profile.js';
import type { CallAdditions, PolicyDependencies } from './lazy-policies.js';
import type { NodeOccupancy } from './node-occupancy.js';
import { areFree, type Slot } from './reservation-plan.js';
import type { ReservationTimes } from './reservation-times.js';
import type { WaitingGang } from './waiting-gang.js';

export interface CapacityDependencies extends Pick<PolicyDependencies, 'pending' | 'cluster' | 'configuration'> {
  readonly occupancy: NodeOccupancy;
  readonly times: ReservationTimes;
  /** Whether fair shares put the first namespace ahead of the second. */
  isAhead(namespace: string, other: string): boolean;
}

export class ReservedCapacity {
  constructor(
    private readonly deps: CapacityDependencies,
    readonly gang: WaitingGang,
    public slots: readonly Slot[],
  ) {}

  #isMember({ group }: UnboundPod): boolean {
    return group?.key === this.gang.group.key;
  }

  #isKeptFrom(pod: UnboundPod): boolean {
    const { priority, namespace } = this.gang;
    if (pod.priority > priority || this.#isMember(pod)) return false;
    // A nominated pod was promised its capacity, and a DaemonSet's pod has no other node.
    if (pod.nominatedNode || namedNodes(pod.request)) return false;
    return pod.priority < priority || !this.deps.isAhead(pod.namespace, namespace);
  }

  /** Returns the slots that an auction of the equivalent `pods` must leave free. */
  additionsFor(pods: readonly UnboundPod[]): CallAdditions | undefined {
    let slots: readonly Slot[];
    if (this.#isMember(pods[0]!) && areFree(this.slots)) {
      // A small member must not take the node that was freed for a large one.
      const own = new Set(pods.map(({ uid }) => uid));
      slots = this.slots.filter(({ uid }) => !own.has(uid) && this.deps.pending.isReady(uid));
    } else if (pods.some((pod) => this.#isKeptFrom(pod))) {
      // A nominated pod that is auctioned with others must keep its node, or it would evict further victims.
      const nominated = new Set(pods.map(({ nominatedNode }) => nominatedNode));
      slots = this.slots.filter(({ node }) => !nominated.has(node));
    } else return undefined;
    return ({ nodes }) => ({
      besides: slots.filter(({ node }) => nodes.has(node)).map(({ uid, node, request }) => ({ uid, node, request })),
    });
  }

  /** True if the pod would fit on a node but for the reservation. */
  blocks(pod: UnboundPod): boolean {
    const { cluster, configuration, occupancy } = this.deps;
    if (!this.#isKeptFrom(pod)) return false;
    const profile = compiledProfile(configuration.profiles.get(pod.request.profile)!);
    return this.slots.some(({ node }) => {
      const facts = cluster.locations.nodes.get(node);
      return facts && !profile.checkFit(facts, occupancy.all.of(node), pod.request);
    });
  }

  /** Returns undefined if the reservation is neither the pod's own nor kept from it. */
  explain(pod: UnboundPod): ReservationExplanation | undefined {
    const isOwn = this.#isMember(pod);
    if (!isOwn && !this.#isKeptFrom(pod)) return undefined;
    const secondsLeft = Math.ceil(this.deps.times.leftMs(this.gang.group.key) / 1000);
    return { isOwn, nodes: new Set(this.slots.map(({ node }) => node)).size, secondsLeft };
  }
}
