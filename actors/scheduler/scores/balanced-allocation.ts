/**
 * The NodeResourcesBalancedAllocation score: favours nodes on which the pod evens out the utilization of the resources.
 * It ranges from 50 to 100, and is 75 if the balance does not change. Kubernetes scores this change since v1.36; earlier
 * versions scored the resulting balance.
 */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { type AllocationScore, isExtended, type ScoredUse } from './allocation.js';

const fraction = (taken: number, total: number): number => (taken >= total ? 1 : taken / total);

/** A pod that requests none of the resources scores 0 everywhere, or all such pods would go to the same node. */
export function balancedAllocation(resources: readonly string[]): AllocationScore {
  const isPair = resources.length === 2 && resources.includes('cpu') && resources.includes('memory');
  if (isPair) return pairScore;
  return (node, use, request) =>
    resources.some((name) => requested(request, name) > 0)
      ? scoreChange(deviation(resources, node, use, request, 0), deviation(resources, node, use, request, 1))
      : 0;
}

const scoreChange = (before: number, after: number): number => 75 + 50 * (before - after);

/** Fast path for the default resources, CPU and memory. */
function pairScore(node: NodeFacts, use: ScoredUse, request: PodRequest): number {
  const { cpuMillis, memoryBytes } = request;
  if (cpuMillis === 0 && memoryBytes === 0) return 0;
  if (node.cpuMillis === 0 || node.memoryBytes === 0) return scoreChange(0, 0);
  const before = fraction(use.cpuMillis, node.cpuMillis) - fraction(use.memoryBytes, node.memoryBytes);
  const after =
    fraction(use.cpuMillis + cpuMillis, node.cpuMillis) - fraction(use.memoryBytes + memoryBytes, node.memoryBytes);
  return scoreChange(Math.abs(before) / 2, Math.abs(after) / 2);
}

/** Returns the standard deviation of the utilization of the node's resources, with (`pods` = 1) or without the pod. */
function deviation(
  resources: readonly string[],
  node: NodeFacts,
  use: ScoredUse,
  request: PodRequest,
  pods: 0 | 1,
): number {
  let [count, sum, squares] = [0, 0, 0];
  for (const name of resources) {
    const total = totalOf(node, name);
    const more = requested(request, name);
    if (total === 0 || (more === 0 && isExtended(name))) continue;
    const share = fraction(taken(use, name) + pods * more, total);
    count++;
    sum += share;
    squares += share * share;
  }
  if (count < 2) return 0;
  const mean = sum / count;
  return Math.sqrt(Math.max(0, squares / count - mean * mean));
}

function requested(request: PodRequest, name: string): number {
  if (name === 'cpu') return request.cpuMillis;
  return name === 'memory' ? request.memoryBytes : (request.others[name] ?? 0);
}

function taken(use: ScoredUse, name: string): number {
  if (name === 'cpu') return use.cpuMillis;
  return name === 'memory' ? use.memoryBytes : (use.others.get(name) ?? 0);
}

function totalOf(node: NodeFacts, name: string): number {
  if (name === 'cpu') return node.cpuMillis;
  return name === 'memory' ? node.memoryBytes : (node.others[name] ?? 0);
}
