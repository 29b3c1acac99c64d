/** The resource scoring that LeastAllocated, MostAllocated and RequestedToCapacityRatio share. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { WeightedResource } from '../../../schemas/messages/scheduler-profile.js';
import type { NodeFacts } from '../facts/node-facts.js';

/** A node's usage for scoring. The `scored…` fields assume a small default for containers without requests. */
export interface ScoredUse {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  readonly scoredCpuMillis: number;
  readonly scoredMemoryBytes: number;
  readonly others: ReadonlyMap<string, number>;
}

/** Scores one resource from 0 to 100. `taken` includes the incoming pod, and `total` is positive. */
export type ResourceScore = (taken: number, total: number) => number;
export type AllocationScore = (node: NodeFacts, use: ScoredUse, request: PodRequest) => number;

const weightOf = (resources: readonly WeightedResource[], name: string): number =>
  resources.find((resource) => resource.name === name)?.weight ?? 0;

/**
 * Builds a score that is the weighted mean over the node's resources, excluding extended resources that the pod does
 * not request. With `skipsZero`, resources that score 0 are excluded too. Scores are not rounded, so small differences
 * still decide.
 */
export function allocationScore(
  score: ResourceScore,
  resources: readonly WeightedResource[],
  skipsZero = false,
): AllocationScore {
  const cpuWeight = weightOf(resources, 'cpu');
  const memoryWeight = weightOf(resources, 'memory');
  const others = resources.filter(({ name }) => name !== 'cpu' && name !== 'memory');
  return (node, use, request) => {
    let sum = 0;
    let weights = 0;
    if (cpuWeight > 0 && node.cpuMillis > 0) {
      const value = score(use.scoredCpuMillis + request.scoredCpuMillis, node.cpuMillis);
      if (value > 0 || !skipsZero) weights += cpuWeight;
      sum += cpuWeight * value;
    }
    if (memoryWeight > 0 && node.memoryBytes > 0) {
      const value = score(use.scoredMemoryBytes + request.scoredMemoryBytes, node.memoryBytes);
      if (value > 0 || !skipsZero) weights += memoryWeight;
      sum += memoryWeight * value;
    }
    for (let i = 0; i < others.length; i++) {
      const { name, weight } = others[i]!;
      const requested = request.others[name] ?? 0;
      const total = node.others[name] ?? 0;
      if (total === 0 || (requested === 0 && isExtended(name))) continue;
      const value = score((use.others.get(name) ?? 0) + requested, total);
      if (value > 0 || !skipsZero) weights += weight;
      sum += weight * value;
    }
    return weights === 0 ? 0 : sum / weights;
  };
}

/** An extended resource is scored only for pods that request it. */
export const isExtended = (name: string): boolean =>
  name !== 'cpu' && name !== 'memory' && name !== 'ephemeral-storage';
