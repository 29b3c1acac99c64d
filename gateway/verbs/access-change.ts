/**
 * Delays the response to a write that changes permissions until this gateway has applied it. A write that may revoke
 * permissions also waits for the other gateways' access leases to expire. With several processes the change event may
 * be late or lost, and the next request must not be allowed in the meantime.
 */
import { USER_REGISTRY } from '../../schemas/kinds/access/user-registry.js';
import { RBAC_GROUP } from '../../schemas/kinds/access/role.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Verb } from '../resource-call.js';
import type { ResourcePath } from '../resource-path.js';

/** True for writes to roles, bindings and the list of revoked certificates, and for deleting service accounts. */
export function changesAccess({ group, type }: KindDefinition, verb: string, path: ResourcePath): boolean {
  if (verb === 'get' || verb === 'list' || verb === 'watch') return false;
  if (type === 'serviceaccounts') return verb === 'delete' || verb === 'deletecollection';
  return group === RBAC_GROUP || (path.name === USER_REGISTRY.name && path.namespace === USER_REGISTRY.namespace);
}

export const inEffect =
  (write: Verb, verb: string): Verb =>
  async (call) => {
    const response = await write(call);
    const elsewhere = verb === 'create' ? undefined : call.deps.accessLease?.waitForExpiry();
    // The write is committed, so it must succeed even if the store has become unavailable since.
    await call.deps.caches
      .loaded(call.definition.type)
      ?.fresh()
      .catch(() => {});
    await elsewhere;
    return response;
  };
