/** Keeps an upgrade or a rollback by the Helm controller from deleting data that the new revision does not list. */
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { NotFoundError } from '../../schemas/errors.js';
import { HELM_KEEPS_DATA, keptWarning } from '../../schemas/helm/kept-objects.js';

const TYPES = [
  'persistentvolumeclaims',
  'persistentvolumes',
  'namespaces',
  'customresourcedefinitions.apiextensions.k8s.io',
];

export const helmDataProtection: AdmissionPlugin = {
  name: 'HelmDataProtection',
  handles: ({ definition, operation }) => operation === 'DELETE' && TYPES.includes(definition.type),
  check({ definition: { group, plural, kind }, key, oldObject, originator, warnings }) {
    if (!oldObject || !originator.extra?.[HELM_KEEPS_DATA]) return;
    const { name, annotations } = oldObject.metadata;
    // A hook is not part of the release. Helm recreates it for each run, and waits until it is gone.
    if (annotations?.['helm.sh/hook']) return;
    warnings.push(keptWarning(kind, key));
    // Any other error would fail the upgrade after it has been applied.
    throw new NotFoundError({ group, resource: plural, name });
  },
};
