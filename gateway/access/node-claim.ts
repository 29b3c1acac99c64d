/** The claim that identifies a pod's node in the pod's tokens. */
import { KnownObjects } from '../../runtime/writes/known-objects.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';

export interface NodeClaim {
  readonly name: string;
  /** Absent if the pod is bound to a node that does not exist. */
  readonly uid?: string;
}

/** Throws ServiceUnavailableError. */
export async function nodeClaim(name: string, caches: ResourceCaches): Promise<NodeClaim> {
  const node = await new KnownObjects(caches).find('nodes', name);
  return node ? { name, uid: node.uid } : { name };
}
