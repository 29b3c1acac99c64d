/** Rejects the writes in a federated namespace that would mislead its controller. */
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { splitKey } from '../../../schemas/meta/object.js';
import type { AdmissionAuthorizer } from '../../../admission/permissions/process-authorizer.js';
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
