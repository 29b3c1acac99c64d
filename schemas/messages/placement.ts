/**
 * Explains why a pod runs on its node or is still pending: the result of the last auction, and what an auction would
 * yield now. Bidders and the auctioneer exchange this plain data, and the API serves it at pods/placement.
 */
import type { CallForBids, PodIdentity } from './auction.js';
import type { ObjectKey } from '../meta/object.js';
import type { NamespaceShare } from '../scheduling/queue-policy.js';

/** A node that the pod fits on. */
export interface ScoredNode {
  readonly node: string;
  /** The sum of `parts`. Ties are broken randomly. */
  readonly total: number;
  /** Weighted score per plugin. */
  readonly parts: Readonly<Record<string, number>>;
}

export type HurdleKind = 'cordon' | 'taint' | 'label' | 'port' | 'resource' | 'rule';

/** One reason why a pod does not fit on a node. */
export interface Hurdle {
  readonly kind: HurdleKind;
  /** The taint, label, expressions, port or resource, or Kubernetes' reason. Empty for a cordon. */
  readonly what: string;
}

/** A group of nodes that are all blocked by the same set of hurdles. */
export interface Obstacle {
  readonly hurdles: readonly Hurdle[];
  readonly nodes: number;
  /** A sample of node names. If resources are insufficient, the node that comes closest is first. */
  readonly names: readonly string[];
  /** The closest node's shortfall per resource: CPU in millicores, others in whole units. */
  readonly lacking?: Readonly<Record<string, number>>;
}

/**
 * Counts nodes as the PodScheduled condition does: by the first filter that rejects the node, with one reason for each
 * insufficient resource.
 */
export interface ReasonCount {
  readonly reason: string;
  readonly nodes: number;
  /** A sample of node names. */
  readonly names: readonly string[];
}

/**
 * `without` is a pod to ignore, together with the resources that it uses. `runsOn` is a node to score regardless of its
 * rank.
 */
export interface CallForExplanation extends CallForBids {
  readonly without?: string;
  readonly runsOn?: string;
}

export interface NodesExplanation {
  readonly nodes: number;
  /** Number of nodes that the pod fits on. */
  readonly fitting: number;
  /** The highest-scoring of those nodes, best first. */
  readonly best: readonly ScoredNode[];
  readonly reasons: readonly ReasonCount[];
  readonly obstacles: readonly Obstacle[];
  /** The pod's current node, if the pod would still fit on it. */
  readonly runsOn?: ScoredNode;
}

export type BidExplanation = ({ readonly kind: 'explained' } & NodesExplanation) | { readonly kind: 'unassigned' };

/**
 * A pool's bid in an actual or hypothetical auction. `silent` means that its bidder has no owner or does not reply, so
 * nothing is known about its nodes.
 */
export interface PoolResponse {
  readonly pool: string;
  readonly nodes: number;
  readonly said: 'offers' | 'declines' | 'silent';
  /** The number of offers in an actual auction, or of fitting nodes in a hypothetical one. */
  readonly offers: number;
  readonly best?: number;
  /** Number of nodes per reason. */
  readonly reasons?: Readonly<Record<string, number>>;
}

/** The record of a past auction. */
export interface PastAuction {
  /** An API timestamp. */
  readonly at: string;
  /** Number of identical pods that were auctioned together. */
  readonly pods: number;
  /** The total number of pools; `asked` lists those that were queried. */
  readonly pools: number;
  readonly asked: readonly PoolResponse[];
  /** Number of pods that were assigned a node. */
  readonly awarded: number;
  /** The node that this pod was assigned. */
  readonly node?: string;
}

export interface HypotheticalAuction extends NodesExplanation {
  readonly pools: readonly PoolResponse[];
  /** Nodes in silent pools. They are not included in `nodes`. */
  readonly silentNodes: number;
}

/** `foreign`: no profile serves the pod's schedulerName. `ended`: the pod has finished or is being deleted. */
export type PodSchedulingState = 'bound' | 'waiting' | 'gated' | 'foreign' | 'ended';

export interface ShareExplanation extends NamespaceShare {
  /** The number of other namespaces with pending pods of the same priority. */
  readonly rivals: number;
  /** How many of those have a lower weighted share. */
  readonly ahead: number;
}

export interface ReservationExplanation {
  /** True if the capacity is reserved for the pod's own group, and false if it is kept from the pod. */
  readonly isOwn: boolean;
  readonly nodes: number;
  readonly secondsLeft: number;
}

/** A ScoringPolicy that selects the pod. `ignored`: too many older policies are in effect. */
export interface MatchingPolicy {
  readonly name: string;
  readonly weight: number;
  readonly state: 'active' | 'expired' | 'ignored';
}

export interface PlacementExplanation {
  readonly kind: 'explained';
  readonly pod: ObjectKey;
  readonly uid: string;
  readonly standing: PodSchedulingState;
  readonly schedulerName: string;
  readonly priority: number;
  /** Resource requests: CPU in millicores, others in whole units. */
  readonly asks: Readonly<Record<string, number>>;
  readonly identity: PodIdentity;
  /** Weight per plugin in the pod's profile, and per ScoringPolicy in effect. */
  readonly weights?: Readonly<Record<string, number>>;
  /** The cluster's scheduler profiles. */
  readonly profiles: readonly string[];
  /** The node that the pod is bound to. */
  readonly node?: string;
  readonly nominatedNode?: string;
  /** The message of the PodScheduled condition. */
  readonly message?: string;
  /** Absent unless fair shares are on. */
  readonly share?: ShareExplanation;
  readonly reservation?: ReservationExplanation;
  readonly scoringPolicies?: readonly MatchingPolicy[];
  /** The pod's most recent auction that the auctioneer remembers. */
  readonly held?: PastAuction;
  /** What an auction would yield now. Absent if this scheduler does not schedule the pod. */
  readonly now?: HypotheticalAuction;
}

export interface ExplainPlacement {
  readonly key: ObjectKey;
}

export type Explanation = PlacementExplanation | { readonly kind: 'absent' };
