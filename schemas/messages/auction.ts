/**
 * Messages between the scheduler's auctioneer (`auctioneer/main`) and its bidders (`bidder/<pool>`). They cross the
 * bus, so they are plain data.
 */
import type { Bind, Guard } from './resource.js';
import type { BidExplanation, CallForExplanation, ExplainPlacement, Explanation } from './placement.js';
import type { PodClaims, PodOnNode } from './prepared-claims.js';
import type { SchedulerProfile } from './scheduler-profile.js';
import type { LabelSelector, Labels } from '../meta/label-selector.js';
import type { ObjectKey, Toleration } from '../meta/object.js';

/** One node affinity term. All of its expressions must match. */
export interface NodeTerm {
  readonly matchExpressions?: readonly NodeExpression[];
  readonly matchFields?: readonly NodeExpression[];
}

export interface NodeExpression {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly string[];
}

export interface HostPort {
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
}

/** A PersistentVolumeClaim that a pod mounts. */
export interface MountedClaim {
  readonly key: ObjectKey;
  /** A generic ephemeral volume: the claim is created for this pod and named after it. */
  readonly isEphemeral?: true;
}

/** A disk that a pod mounts inline, without a claim. */
export interface MountedDisk {
  /** Identifies the disk. */
  readonly id: string;
  /** Whether the disk can be shared with other mounts that are also shareable. */
  readonly isShareable: boolean;
}

/** The attributes of a pod that selectors match on. */
export interface PodIdentity {
  readonly namespace: string;
  readonly labels: Labels;
}

/** One term of a pod affinity or anti-affinity. An absent selector matches no pod. */
export interface PodTerm {
  readonly topologyKey: string;
  readonly labelSelector?: LabelSelector;
  /**
   * The term applies to pods in these namespaces and in those matching `namespaceSelector`. Defaults to the pod's own
   * namespace.
   */
  readonly namespaces: readonly string[];
  readonly namespaceSelector?: LabelSelector;
}

export interface WeightedPodTerm {
  readonly weight: number;
  readonly term: PodTerm;
}

export interface PodRules {
  readonly required: readonly PodTerm[];
  readonly preferred: readonly WeightedPodTerm[];
}

/** A topology spread constraint with the API defaults applied. It counts pods in the pod's own namespace. */
export interface SpreadConstraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  /** True for DoNotSchedule, false for ScheduleAnyway. */
  readonly isHard: boolean;
  readonly labelSelector?: LabelSelector;
  /**
   * nodeAffinityPolicy and nodeTaintsPolicy: whether to ignore nodes excluded by the pod's node affinity, or by taints
   * that it does not tolerate.
   */
  readonly honorsAffinity: boolean;
  readonly honorsTaints: boolean;
}

/** Everything that determines where a pod can run. The scheduler treats pods with the same `class` as identical. */
export interface PodRequest {
  readonly class: string;
  /** The pod's schedulerName, which selects the profile for filtering and scoring. */
  readonly profile: string;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  /** All other resources, in whole units: ephemeral-storage, hugepages and extended resources. */
  readonly others: Readonly<Record<string, number>>;
  /** The extended resources that a DeviceClass provides on nodes that have none of them. Set by the auctioneer. */
  readonly delegated?: readonly string[];
  /** Used only for scoring. Includes a default for containers without requests. */
  readonly scoredCpuMillis: number;
  readonly scoredMemoryBytes: number;
  readonly nodeSelector?: Readonly<Record<string, string>>;
  /** At least one term must match. If absent, every node matches. */
  readonly requiredTerms?: readonly NodeTerm[];
  readonly preferredTerms?: readonly { readonly weight: number; readonly term: NodeTerm }[];
  readonly tolerations: readonly Toleration[];
  readonly hostPorts: readonly HostPort[];
  /** Features that the node's agent must support, by their Kubernetes names. */
  readonly features?: readonly string[];
  readonly images: readonly string[];
  readonly claims?: readonly MountedClaim[];
  readonly disks?: readonly MountedDisk[];
  /**
   * Set if any of the next three fields is: the pod's namespace, and those of its labels that its own selectors refer
   * to.
   */
  readonly self?: PodIdentity;
  readonly podAffinity?: PodRules;
  readonly podAntiAffinity?: PodRules;
  readonly spread?: readonly SpreadConstraint[];
}

/** The complete node list of a pool. The auctioneer gives each assignment a new `version`. */
export interface Assignment {
  readonly version: string;
  readonly nodes: readonly string[];
  /**
   * The scheduler profiles. Bidders use the auctioneer's configuration, not the one that their own host was started
   * with.
   */
  readonly profiles: readonly SchedulerProfile[];
}

/** A number per topology domain, for the domains in which a pool has nodes. Unlisted domains have zero. */
export type PerDomain = readonly (readonly [domain: string, amount: number])[];

export interface DomainRule {
  readonly key: string;
  /** Matching pods per domain. */
  readonly pods: PerDomain;
  /** Whether the pods being scheduled match the rule themselves. */
  readonly countsItself: boolean;
}

export interface SpreadRule extends DomainRule {
  readonly maxSkew: number;
  /** The minimum pod count among the unlisted domains. */
  readonly leastElsewhere: number;
  /** There are fewer domains than minDomains, so the global minimum is 0. */
  readonly isLeastZero: boolean;
}

/**
 * Score per domain. Unlisted domains score `otherwise`. Each pod of the call that is placed in a domain adds `step`.
 */
export interface DomainScore {
  readonly key: string;
  readonly points: PerDomain;
  readonly otherwise: number;
  readonly step: number;
  /** A topology spread score. A node that lacks the key of any spread score gets no points from any of them. */
  readonly isSpread: boolean;
}

/** The nodes of a pool that cannot provide the volumes of the pods being scheduled. */
export interface VolumeVerdicts {
  /**
   * Each verdict is a list of Kubernetes' failure reasons; an empty list means that the node can provide the volumes.
   * The first verdict applies to all nodes not listed in `others`.
   */
  readonly verdicts: readonly (readonly string[])[];
  readonly others: readonly (readonly [node: string, verdict: number])[];
  /** The weighted VolumeBinding score of each verdict's nodes. Absent if all are 0. */
  readonly scores?: readonly number[];
}

/** Constraints on the pods being scheduled that depend on cluster-wide state: other pods, and their own volumes. */
export interface DomainRules {
  readonly spread: readonly SpreadRule[];
  /** For each rule, the node's domain must contain a matching pod. */
  readonly affinity: readonly DomainRule[];
  /** No existing pod matches `affinity`, but the pods being scheduled do, so the first of them can go anywhere. */
  readonly isFirst: boolean;
  /**
   * The node's domain must contain no matching pod. `antiAffinity` has the pod's own terms; `existing` has the terms of
   * existing pods that match this pod.
   */
  readonly antiAffinity: readonly DomainRule[];
  readonly existing: readonly DomainRule[];
  readonly scores: readonly DomainScore[];
  /** Absent if every node of the pool can provide the volumes and devices. */
  readonly barred?: VolumeVerdicts;
  /** The weighted DynamicResources score by node. Absent if it does not distinguish nodes. */
  readonly deviceScores?: readonly (readonly [node: string, score: number])[];
}

/** Asks a bidder where `count` identical pods could run. */
export interface CallForBids {
  readonly request: PodRequest;
  readonly count: number;
  /** The key of the pod to which a stall of the bidder is attributed. */
  readonly firstPod?: string;
  /** The pods revision on which the call is based. Bidders reply once their views have reached it. */
  readonly podsRevision: number;
  readonly assignment: string;
  /** For each of the request's images, the fraction of all nodes that have it. Absent if no node has any. */
  readonly imageSpread?: readonly number[];
  /** Absent if no cluster-wide constraints apply. */
  readonly rules?: DomainRules;
  /** Room nominated for pods of this or a higher priority counts as used. If absent, nominations are ignored. */
  readonly priority?: number;
  /** The uids of the call's pods that have a nominated node. */
  readonly nominees?: readonly string[];
  /**
   * Pods that count as placed on the given nodes, although no bidder has reserved anything for them: the other members
   * of the call's group, and those of a group for which the auctioneer keeps capacity free.
   */
  readonly besides?: readonly { readonly uid: string; readonly node: string; readonly request: PodRequest }[];
  /** The weighted points of ScoringPolicies for the pool's nodes. */
  readonly policyScores?: readonly PolicyScores[];
}

export interface PolicyScores {
  /** The name of the points in an explanation. */
  readonly part: string;
  /** Unlisted nodes have zero. */
  readonly points: readonly (readonly [node: string, points: number])[];
}

/** Asks a bidder where `count` identical pods could run if lower-priority pods were preempted. */
export interface CallForVictims extends CallForBids {
  readonly priority: number;
  readonly identity: PodIdentity;
  /** Victims whose eviction has already been requested. */
  readonly leaving?: readonly Victim[];
}

/** The cost of a preemption. Prices are compared field by field, in this order. */
export interface PreemptionCost {
  /** Victims whose eviction would violate a PodDisruptionBudget. */
  readonly violations: number;
  /** The highest priority among the victims. */
  readonly highest: number;
  readonly sum: number;
  readonly victims: number;
  /**
   * The earliest start time among the highest-priority victims, as an API timestamp. A later time makes the offer
   * cheaper.
   */
  readonly earliestStart: string;
}

export interface Victim {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly priority: number;
}

/**
 * A node for one pod after preemption. Offers are sorted cheapest first, and each assumes that the earlier ones are
 * accepted.
 */
export interface VictimOffer {
  readonly node: string;
  readonly price: PreemptionCost;
  /** Empty if the pods that must make room are already terminating. */
  readonly victims: readonly Victim[];
}

/** `outcomes` counts nodes by the reason why they yield no further offer. */
export type VictimsBid =
  | {
      readonly kind: 'victims';
      readonly offers: readonly VictimOffer[];
      readonly nodes: number;
      readonly outcomes: Readonly<Record<string, number>>;
    }
  | { readonly kind: 'unassigned' };

/**
 * A node for one pod. Offers are sorted by the bidder's preference, and each assumes that the earlier ones are
 * accepted.
 */
export interface Offer {
  readonly node: string;
  /** The node's own score, excluding the scores of its domains. */
  readonly score: number;
}

/** Why the nodes of a pool accept no pods, or no more pods, of a call. */
export interface Decline {
  readonly nodes: number;
  /** Number of nodes per Kubernetes failure reason. */
  readonly reasons: Readonly<Record<string, number>>;
  /** Nodes on which preemption cannot help. */
  readonly hopeless: number;
  /** No node was evaluated, because the reason lies in the pod itself. */
  readonly isOfPod?: true;
}

/**
 * A pool's total and used resources, as counted for scoring. The `…Most` fields are the largest free amount on a single
 * node.
 */
export interface PoolDigest {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  usedCpuMillis: number;
  usedMemoryBytes: number;
  freeCpuMillisMost: number;
  freeMemoryBytesMost: number;
}

/** `unassigned` means that the bidder does not have the call's assignment, because it was restarted. */
export type Bid =
  | {
      readonly kind: 'bid';
      readonly offers: readonly Offer[];
      readonly decline?: Decline;
      readonly digest?: Readonly<PoolDigest>;
    }
  | { readonly kind: 'unassigned' };

/**
 * Labels and annotations to add to a pod when it is bound. They come from another scheduler's Binding, which has passed
 * admission.
 */
export type AdmittedBinding = Pick<Bind, 'labels' | 'annotations'>;

export interface AwardedPod {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  /** Set if another scheduler chose the node. */
  readonly binding?: AdmittedBinding | undefined;
}

export interface Award {
  readonly request: PodRequest;
  readonly pods: readonly AwardedPod[];
  /** The fencing guard that proves that this auctioneer is the current one. */
  readonly guard: Guard;
  /** The nodes' agents already run these pods. They need resources, but are exempt from the other filters. */
  readonly areRunning?: boolean;
}

/** A binding that another scheduler chose for a pod. */
export interface ExternalBinding {
  readonly request: PodRequest;
  readonly identity: PodIdentity;
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  readonly binding?: AdmittedBinding | undefined;
}

/** A pod that a node's agent is running although the store shows it as unbound. */
export interface RebindRequest {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  /** The store generation of pods in which the pod is unbound. */
  readonly storeGeneration: number;
}

export interface AuctioneerProtocol {
  /** Awards the pod without an auction. Refused if the node is unknown or has no room. Idempotent. */
  bindOutside(message: ExternalBinding): Promise<AwardOutcome>;
  /**
   * Binds the pod to its node again. Allowed only for a minute after the store may have lost its latest commits.
   * Returns `gone` if the pod is not unbound. Idempotent.
   */
  takeBack(message: RebindRequest): Promise<AwardOutcome>;
  /**
   * Returns the claims that a bound pod's node may prepare. Throws ServiceUnavailableError with the reason if it may not
   * yet. Read-only.
   */
  podClaims(message: PodOnNode): Promise<PodClaims>;
  /** Read-only. */
  explain(message: ExplainPlacement): Promise<Explanation>;
}

/** `refused`: the pod was not bound, and `why` has the reason. `gone`: the pod no longer exists or is already bound. */
export type AwardOutcome =
  { readonly kind: 'bound' } | { readonly kind: 'gone' } | { readonly kind: 'refused'; readonly why: string };

export interface BidderProtocol {
  /**
   * Takes over newly assigned nodes (setting guards and refreshing views) and drops those no longer listed. Idempotent.
   */
  assign(message: Assignment): Promise<void>;
  /** Reserves nothing. */
  bid(message: CallForBids): Promise<Bid>;
  /** Evicts nothing; the auctioneer does that. */
  bidWithVictims(message: CallForVictims): Promise<VictimsBid>;
  /** Evaluates one pod in full detail. Reserves nothing. */
  explain(message: CallForExplanation): Promise<BidExplanation>;
  /**
   * Reserves resources, then binds the pods. Replies once all outcomes are known, in the order of `pods`. Idempotent.
   */
  award(message: Award): Promise<readonly AwardOutcome[]>;
}
