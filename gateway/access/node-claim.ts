/** The claim that identifies a pod's node in the pod's tokens. */
import { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';

export interface NodeClaim {
  readonly name: string;
  /** Absent if the pod is bound to a node that does not exist. */
  readonly uid?: string;
}

/** Throws ServiceUnavailableError. */
export async function nodeClaim(name: string, caches: ResourceCaches): Promise<NodeClaim> {
  const node = await new ObjectLookup(caches).find('nodes', name);
  return node ? { name, uid: node.uid } : { name };
}
