/** The NodeResourcesFit filter: the node's free resources must cover the pod's requests. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { NodeUse, FilterFailure } from './filter-failure.js';

/** Returns undefined if the pod fits; no result object is allocated in that case. */
export function checkResources(node: NodeFacts, use: NodeUse, request: PodRequest): FilterFailure | undefined {
  const { cpuMillis, memoryBytes, others } = request;
  let reasons: string[] | undefined;
  let unresolvable = false;
  const lacks = (reason: string, impossible: boolean) => {
    (reasons ??= []).push(reason);
    unresolvable ||= impossible;
  };
  if (use.pods + 1 > node.pods) lacks('Too many pods', false);
  if (cpuMillis > 0 && use.cpuMillis + cpuMillis > node.cpuMillis)
    lacks('Insufficient cpu', cpuMillis > node.cpuMillis);
  if (memoryBytes > 0 && use.memoryBytes + memoryBytes > node.memoryBytes) {
    lacks('Insufficient memory', memoryBytes > node.memoryBytes);
  }
  for (const resource in others) {
    const amount = others[resource] ?? 0;
    const total = node.others[resource] ?? 0;
    if (total === 0 && request.delegated?.includes(resource)) continue;
    if (amount > 0 && (use.others.get(resource) ?? 0) + amount > total)
      lacks(`Insufficient ${resource}`, amount > total);
  }
  return reasons && { reasons, unresolvable };
}
