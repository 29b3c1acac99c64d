/** A write that changes who may do what is answered only once this gateway judges by it, and one that may take rights away once all gateways do. With several processes its event may be late or lost, and the next request must not get through meanwhile. */
import { PEOPLE } from '../../schemas/kinds/access/people.js';
import { RBAC_GROUP } from '../../schemas/kinds/access/role.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Verb } from '../resource-call.js';
import type { ResourcePath } from '../resource-path.js';

/** Roles and bindings, the end of a service account, and the list of people whose certificates are refused. */
export function changesAccess({ group, type }: KindDefinition, verb: string, path: ResourcePath): boolean {
  if (verb === 'get' || verb === 'list' || verb === 'watch') return false;
  if (type === 'serviceaccounts') return verb === 'delete' || verb === 'deletecollection';
  return group === RBAC_GROUP || (path.name === PEOPLE.name && path.namespace === PEOPLE.namespace);
}

export const inEffect =
  (write: Verb, verb: string): Verb =>
  async (call) => {
    const response = await write(call);
    const elsewhere = verb === 'create' ? undefined : call.parts.accessLease?.outlasted();
    // The write has happened, so its answer stands also where the store has gone away since.
    await call.parts.caches
      .loaded(call.definition.type)
      ?.fresh()
      .catch(() => {});
    await elsewhere;
    return response;
  };
