/**
 * The scheduling configuration for one schedulerName. It is plain data, which the auctioneer sends to bidders with
 * their node assignments.
 */
import type { NodeTerm, SpreadConstraint } from './auction.js';

export interface WeightedResource {
  readonly name: string;
  readonly weight: number;
}

/** `utilization` is 0 to 100 percent of a node's allocatable resources; `score` is 0 to 10. */
export interface ShapePoint {
  readonly utilization: number;
  readonly score: number;
}

export interface ScoringStrategy {
  readonly type: 'LeastAllocated' | 'MostAllocated' | 'RequestedToCapacityRatio';
  readonly resources: readonly WeightedResource[];
  /** The points for RequestedToCapacityRatio, in order of increasing utilization. */
  readonly shape?: readonly ShapePoint[];
}

export interface AddedAffinity {
  readonly requiredTerms?: readonly NodeTerm[];
  readonly preferredTerms?: readonly { readonly weight: number; readonly term: NodeTerm }[];
}

export interface SchedulerProfile {
  readonly schedulerName: string;
  /** The filter plugins, by their Kubernetes names. */
  readonly filters: readonly string[];
  /** The score plugins and their weights. */
  readonly scores: Readonly<Record<string, number>>;
  /** NodeResourcesFit: extended resources that the filter ignores, by name or by group (`example.com`). */
  readonly ignoredResources: readonly string[];
  readonly ignoredResourceGroups: readonly string[];
  readonly scoring: ScoringStrategy;
  /** DynamicResources: how long a pod waits for its devices' binding conditions. Defaults to ten minutes. */
  readonly deviceBindingTimeoutMs?: number;
  /** NodeResourcesBalancedAllocation: the resources to balance. */
  readonly balancedResources: readonly string[];
  /** NodeAffinity: applies to every pod, in addition to the pod's own node affinity. */
  readonly addedAffinity?: AddedAffinity;
  /**
   * PodTopologySpread: default constraints for pods that have none. The selector is derived from the pod's Services and
   * owner.
   */
  readonly defaultSpread: readonly SpreadConstraint[];
  /** InterPodAffinity: the score weight of an existing pod's required affinity term, 0 to 100. */
  readonly hardPodAffinityWeight: number;
  readonly ignorePreferredTermsOfExistingPods: boolean;
  /** Whether pods of this profile may preempt other pods. */
  readonly preempts: boolean;
  readonly minCandidateNodesPercentage: number;
  readonly minCandidateNodesAbsolute: number;
  /** The percentage of nodes that is queried before the rest. With 0, the auctioneer decides. */
  readonly percentageOfNodesToScore: number;
}
