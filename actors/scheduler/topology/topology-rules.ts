/**
 * Topology rules: the constraints and scores that other pods impose on a placement, per domain. The auctioneer
 * implements them in live-rules.ts, and the bidder in local-rules.ts.
 */
import type { PodIdentity, PodRequest, SpreadConstraint } from '../../../schemas/messages/auction.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { FilterFailure } from '../filters/filter-failure.js';
import { checkInterPodAffinity } from './inter-pod-affinity.js';
import { checkSpread } from './pod-topology-spread.js';

/** The pod that is being scheduled. */
export interface IncomingPod {
  readonly request: PodRequest;
  readonly identity: PodIdentity;
  /** Spread constraints that apply if the pod has none of its own. */
  readonly defaultSpread?: readonly SpreadConstraint[] | undefined;
}

/** Assigns an index to each topology key of a call. */
export class Keys {
  readonly names: string[] = [];

  index(key: string): number {
    const known = this.names.indexOf(key);
    return known >= 0 ? known : this.names.push(key) - 1;
  }
}

/** A node's value for each topology key of the rules, or undefined where it lacks the label. */
export type Domains = readonly (string | undefined)[];

/** The number of pods that match one rule, per domain of its topology key. */
export interface DomainCounts {
  /** The index of the topology key. */
  readonly key: number;
  /** Returns the number of matching pods in the domain. */
  of(domain: string): number;
}

/** The counts of a topology spread constraint. */
export interface Skew extends DomainCounts {
  readonly maxSkew: number;
  /** 1 if the incoming pod matches the constraint's selector. */
  readonly self: 0 | 1;
  /** Returns the lowest pod count of any domain. */
  min(): number;
}

/** The score that one preferred rule gives to each domain. */
export interface Points {
  readonly key: number;
  readonly isSpread: boolean;
  of(domain: string): number;
}

export interface TopologyRules {
  readonly keys: readonly string[];
  readonly spread: readonly Skew[];
  readonly affinity: readonly DomainCounts[];
  readonly antiAffinity: readonly DomainCounts[];
  /** The required anti-affinity terms of existing pods that match the incoming pod. */
  readonly existing: readonly DomainCounts[];
  readonly points: readonly Points[];
  /** True if no pod matches the affinity terms yet but the incoming pod does. It may then start in any domain. */
  isFirst(): boolean;
}

/** Runs the spread and inter-pod affinity filters, in kube-scheduler's order. */
export const checkTopology = (rules: TopologyRules, domains: Domains): FilterFailure | undefined =>
  checkSpread(rules, domains) ?? checkInterPodAffinity(rules, domains);

/** Returns the weighted topology score of a node's domains. A node that lacks a spread key gets no spread score. */
export function pointsOf({ points }: TopologyRules, domains: Domains): number {
  let total = 0;
  let ofSpread = 0;
  let lacksKey = false;
  for (const score of points) {
    const domain = domains[score.key];
    if (domain === undefined) lacksKey ||= score.isSpread;
    else if (score.isSpread) ofSpread += score.of(domain);
    else total += score.of(domain);
  }
  return lacksKey ? total : total + ofSpread;
}

export const domainsOf = ({ keys }: TopologyRules, labels: Labels): Domains => keys.map((key) => labels[key]);
