/**
 * Checks whether any node of a pool matches a pod's node selector and required node affinity. The result is cached per
 * request until the pool or any node changes.
 */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import { checkRequiredNodeAffinity } from '../filters/node-affinity.js';
import type { PodLocations } from '../topology/pod-locations.js';
import type { Pool } from './pools.js';

interface Answer {
  readonly version: string;
  readonly hasMatchingNode: boolean;
}

const cache = new WeakMap<PodRequest, WeakMap<Pool, Answer>>();

export function hasMatchingNode(pool: Pool, request: PodRequest, locations: PodLocations): boolean {
  if (!request.nodeSelector && !request.requiredTerms) return true;
  let answers = cache.get(request);
  if (!answers) cache.set(request, (answers = new WeakMap()));
  const version = `${pool.version} ${locations.nodesVersion}`;
  let answer = answers.get(pool);
  if (answer?.version !== version)
    answers.set(pool, (answer = { version, hasMatchingNode: scanNodes(pool, request, locations) }));
  return answer.hasMatchingNode;
}

function scanNodes({ nodes }: Pool, request: PodRequest, locations: PodLocations): boolean {
  for (const name of nodes) {
    const node = locations.nodes.get(name);
    if (node && !checkRequiredNodeAffinity(node, request)) return true;
  }
  return false;
}
