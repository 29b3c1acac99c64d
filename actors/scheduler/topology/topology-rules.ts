/** What other pods mean for a place: rules over the values of topology keys. The bidder keeps them as they came with the call, the auctioneer looks at the locations. Pure. */
import type { PodIdentity, PodRequest, SpreadConstraint } from '../../../schemas/messages/auction.js';
import type { Labels } from '../../../schemas/meta/label-selector.js';
import type { FilterFailure } from '../filters/filter-failure.js';
import { checkInterPodAffinity } from './inter-pod-affinity.js';
import { checkSpread } from './pod-topology-spread.js';

/** The pod that needs a place. */
export interface IncomingPod {
  readonly request: PodRequest;
  readonly identity: PodIdentity;
  /** Constraints for a pod that has none of its own. */
  readonly defaultSpread?: readonly SpreadConstraint[] | undefined;
}

/** Gives the topology keys of a call their indexes. */
export class Keys {
  readonly names: string[] = [];

  index(key: string): number {
    const known = this.names.indexOf(key);
    return known >= 0 ? known : this.names.push(key) - 1;
  }
}

/** A node's value of each key of the rules; undefined: it lacks the label. */
export type Domains = readonly (string | undefined)[];

export interface Counted {
  /** Index of its topology key. */
  readonly key: number;
  /** Pods in the domain. */
  of(domain: string): number;
}

export interface Skew extends Counted {
  readonly maxSkew: number;
  /** 1: the pod would count too. */
  readonly self: 0 | 1;
  /** The fewest pods in any domain. */
  least(): number;
}

export interface Points {
  readonly key: number;
  readonly isSpread: boolean;
  of(domain: string): number;
}

export interface TopologyRules {
  readonly keys: readonly string[];
  readonly spread: readonly Skew[];
  readonly affinity: readonly Counted[];
  readonly antiAffinity: readonly Counted[];
  readonly existing: readonly Counted[];
  readonly points: readonly Points[];
  /** No pod anywhere is what `affinity` asks for, and the pod itself is: it may go anywhere. */
  isFirst(): boolean;
}

/** In the order of kube-scheduler's filters. */
export const checkTopology = (rules: TopologyRules, domains: Domains): FilterFailure | undefined =>
  checkSpread(rules, domains) ?? checkInterPodAffinity(rules, domains);

/** The points of a node's domains, by the weights of the profile. */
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
