/** Scores a node for a pod: the weighted sum of the profile's plugin scores, each from 0 to 100. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile, ScoringStrategy } from '../../../schemas/messages/scheduler-profile.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { allocationScore, type AllocationScore, type ScoredUse } from './allocation.js';
import { balancedAllocation } from './balanced-allocation.js';
import { imageLocality, type PodImages } from './image-locality.js';
import { leastAllocated } from './least-allocated.js';
import { mostAllocated } from './most-allocated.js';
import { nodeAffinity } from './node-affinity.js';
import { requestedToCapacityRatio } from './requested-to-capacity-ratio.js';
import { taintToleration } from './taint-toleration.js';

/**
 * A profile's compiled score functions. Ranking a node allocates nothing. PodTopologySpread and InterPodAffinity are
 * scored separately, per domain.
 */
export interface Scorer {
  /** The part of the score that does not depend on the node's pods. */
  staticScore(node: NodeFacts, request: PodRequest, images?: PodImages): number;
  /** The part of the score that changes with each pod placed on the node. */
  resourceScore(node: NodeFacts, use: ScoredUse, request: PodRequest): number;
  /** The weighted scores by plugin name, for explanations. */
  breakdown(node: NodeFacts, use: ScoredUse, request: PodRequest, images?: PodImages): Record<string, number>;
}

export function scorerOf(profile: SchedulerProfile): Scorer {
  const { scores, addedAffinity } = profile;
  const weightOf = (plugin: string): number => scores[plugin] ?? 0;
  const taints = weightOf('TaintToleration');
  const affinity = weightOf('NodeAffinity');
  const locality = weightOf('ImageLocality');
  const fit = weightOf('NodeResourcesFit');
  const balance = weightOf('NodeResourcesBalancedAllocation');
  const added = addedAffinity?.preferredTerms;
  const fitScore = strategyScore(profile.scoring);
  const balanceScore = balancedAllocation(profile.balancedResources);
  return {
    staticScore(node, request, images) {
      let score = 0;
      if (affinity > 0 && (request.preferredTerms || added)) {
        score += affinity * nodeAffinity(node, request.preferredTerms, added);
      }
      if (taints > 0) score += taints * taintToleration(node, request.tolerations);
      if (locality > 0 && images) score += locality * imageLocality(node.images, images);
      return score;
    },
    resourceScore(node, use, request) {
      let score = 0;
      if (fit > 0) score += fit * fitScore(node, use, request);
      if (balance > 0) score += balance * balanceScore(node, use, request);
      return score;
    },
    breakdown(node, use, request, images) {
      const all = {
        TaintToleration: taints * taintToleration(node, request.tolerations),
        NodeAffinity: affinity * nodeAffinity(node, request.preferredTerms, added),
        NodeResourcesFit: fit * fitScore(node, use, request),
        NodeResourcesBalancedAllocation: balance * balanceScore(node, use, request),
        ImageLocality: images ? locality * imageLocality(node.images, images) : 0,
      };
      return Object.fromEntries(Object.entries(all).filter(([plugin]) => weightOf(plugin) > 0));
    },
  };
}

function strategyScore({ type, resources, shape = [] }: ScoringStrategy): AllocationScore {
  switch (type) {
    case 'LeastAllocated':
      return allocationScore(leastAllocated, resources);
    case 'MostAllocated':
      return allocationScore(mostAllocated, resources);
    case 'RequestedToCapacityRatio':
      return allocationScore(requestedToCapacityRatio(shape), resources, true);
  }
}
