/**
 * NamespaceLifecycle: prevents the deletion of system namespaces. Creations in a terminating namespace are rejected by
 * a commit guard instead (creation-guards.ts).
 */
import { ForbiddenError } from '../../schemas/errors.js';
import { PROTECTED_NAMESPACES } from '../../schemas/kinds/core/bootstrap-objects.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

export const namespaceLifecycle: AdmissionPlugin = {
  name: 'NamespaceLifecycle',
  handles: ({ definition, operation }) => definition.type === 'namespaces' && operation === 'DELETE',
  check({ key }) {
    if (!PROTECTED_NAMESPACES.includes(key)) return;
    throw new ForbiddenError({ group: '', resource: 'namespaces', name: key }, 'this namespace may not be deleted');
  },
};
