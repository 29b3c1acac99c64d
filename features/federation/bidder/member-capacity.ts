/** Counts how many pods still fit into a cluster, with the scheduler's filters and the namespace's quotas. */
import type { Random } from '../../../runtime/process/random.js';
import { usageOfPod } from '../../../schemas/kinds/quota/pod-usage.js';
import { additionalUsage, enforcedLimitsOf, type ResourceQuota } from '../../../schemas/kinds/quota/quota-usage.js';
import type { PodRequest } from '../../../schemas/messages/auction.js';
import { type Node, keyOfObject, type Pod } from '../../../schemas/meta/object.js';
import { milliOf } from '../../../schemas/meta/quantity.js';
import { declineMessage } from '../../../actors/scheduler/auction/decline-message.js';
import { findOffers } from '../../../actors/scheduler/bidding/find-offers.js';
import { Ledger } from '../../../actors/scheduler/bidding/ledger.js';
import { nodeFacts } from '../../../actors/scheduler/facts/node-facts.js';
import { podRequestOf } from '../../../actors/scheduler/facts/pod-request.js';
import { boundPodsView } from '../../../actors/scheduler/facts/scheduling-views.js';
import { compiledDefault } from '../../../actors/scheduler/profiles/compiled-profile.js';

export interface MemberState {
  readonly nodes: readonly Node[];
  /** The pods in all namespaces, including finished ones. */
  readonly pods: readonly Pod[];
  /** Those of the workload's namespace. Others are ignored. */
  readonly quotas: readonly ResourceQuota[];
  /** The extended resources that the cluster's DeviceClasses provide. */
  readonly deviceResources?: readonly string[];
}

export interface Capacity {
  readonly fits: number;
  /** Why no more fit. */
  readonly reason: string | undefined;
}

/**
 * Inter-pod rules, volumes and the devices of ResourceClaims are not considered. Replicas that they keep unschedulable
 * return to the auction.
 */
export class MemberCapacity {
  readonly #ledger = new Ledger();
  /** Pods that no quota has counted yet. */
  readonly #uncounted: { readonly pod: Pod; readonly count: number }[] = [];
  #assumed = 0;

  constructor(
    private readonly state: MemberState,
    private readonly random: Random,
  ) {
    for (const node of state.nodes) if (!node.metadata.deletionTimestamp) this.#ledger.setNode(nodeFacts(node));
    for (const pod of state.pods) {
      const bound = boundPodsView.project(pod, keyOfObject(pod));
      if (bound) this.#ledger.observe(bound.uid, bound.node, bound.request);
    }
  }

  /** Takes the capacity of `count` unbound pods, as far as they fit. `uncreated` of them do not exist yet. */
  assume(pod: Pod, count: number, uncreated: number): void {
    const request = this.#requestOf(pod);
    for (const { node } of findOffers(this.#ledger, { request, count, profile: compiledDefault }, this.random).offers)
      this.#ledger.reserve(`assumed-${this.#assumed++}`, node, request);
    if (uncreated > 0) this.#uncounted.push({ pod, count: uncreated });
  }

  /** Counts up to `countMax`. */
  capacityFor(pod: Pod, countMax: number): Capacity {
    const query = { request: this.#requestOf(pod), count: countMax, profile: compiledDefault };
    const { offers, decline } = findOffers(this.#ledger, query, this.random);
    const byNodes = { fits: offers.length, reason: decline && declineMessage(decline, '') };
    return this.state.quotas
      .filter(({ metadata }) => metadata.namespace === pod.metadata.namespace)
      .flatMap((quota) => this.#capacitiesIn(quota, pod))
      .reduce((least, capacity) => (capacity.fits < least.fits ? capacity : least), byNodes);
  }

  /** A node that lacks an extended resource may get it through a claim. */
  #requestOf(pod: Pod): PodRequest {
    const request = podRequestOf(pod);
    const delegated = Object.keys(request.others).filter((name) => this.state.deviceResources?.includes(name));
    return delegated.length > 0 ? { ...request, delegated } : request;
  }

  #capacitiesIn(quota: ResourceQuota, pod: Pod): Capacity[] {
    const amountsOf = (one: Pod) => additionalUsage(quota, 'pods', usageOfPod(one), undefined);
    const uncounted = this.#uncounted
      .filter((other) => other.pod.metadata.namespace === pod.metadata.namespace)
      .map((other) => ({ amounts: amountsOf(other.pod), count: other.count }));
    return Object.entries(amountsOf(pod)).map(([name, amount]) => {
      const reserved = uncounted.reduce((sum, { amounts, count }) => sum + count * milliOf(amounts[name] ?? 0), 0);
      const left = milliOf(enforcedLimitsOf(quota)![name]!) - milliOf(quota.status?.used?.[name] ?? 0) - reserved;
      return {
        fits: Math.max(0, Math.floor(left / milliOf(amount))),
        reason: `exceeded quota: ${quota.metadata.name}, resource: ${name}`,
      };
    });
  }
}
