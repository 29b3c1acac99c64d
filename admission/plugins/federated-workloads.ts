/** Rejects the writes in a federated namespace that would mislead its controller. */
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import { ForbiddenError } from '../../schemas/errors.js';
import { isFederated } from '../../schemas/federation/federated-namespace.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { splitKey } from '../../schemas/meta/object.js';
import type { AdmissionAuthorizer } from '../permissions/process-authorizer.js';
import { federatePermission, requirePermission } from './federated-namespaces.js';

/** An Allocation can contain a manifest for members, so a role with wildcards must not be enough to write one. */
export const allocationWriters = (authorizer: AdmissionAuthorizer): AdmissionPlugin => ({
  name: 'AllocationWriters',
  isFor: (originator) => originator.class === 'user',
  handles: ({ definition, operation }) => definition.type === 'allocations.troupe.dev' && operation !== 'DELETE',
  async check(request) {
    if (deepEqual(request.object?.['spec'], request.oldObject?.['spec'])) return;
    await requirePermission(
      authorizer,
      request,
      federatePermission(splitKey(request.key).namespace),
      'write Allocations',
    );
  },
});

/** Members delete a workload together with its pods, whatever the policy was at the hub. */
export const federatedDeletion = (lookup: ObjectLookup): AdmissionPlugin => ({
  name: 'FederatedDeletion',
  isFor: (originator) => originator.class === 'user',
  handles: ({ definition: { group, type }, operation }) =>
    operation === 'DELETE' && (group === 'apps' || group === 'batch' || type === 'replicationcontrollers'),
  async check({ definition: { group, plural }, key, options }) {
    const { namespace = '', name } = splitKey(key);
    if (options.propagationPolicy !== 'Orphan' || !isFederated(await lookup.find('namespaces', namespace))) return;
    throw new ForbiddenError(
      { group, resource: plural, name },
      'a federated workload cannot orphan its pods, because the members would delete them; delete it without --cascade=orphan',
    );
  },
});
