/** PersistentVolumeClaimResize: a claim may grow only if its StorageClass allows volume expansion. */
import { ForbiddenError } from '../../schemas/errors.js';
import { storageClassOf } from '../../schemas/kinds/pod/claim-spec.js';
import { storageClass } from '../../schemas/kinds/storage/storage-class.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { compareQuantities } from '../../schemas/meta/quantity.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

const REASON =
  'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize';

const sizeOf = ({ spec }: KubeObject): string => spec?.resources?.requests?.storage ?? '0';

export const persistentVolumeClaimResize = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'PersistentVolumeClaimResize',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'persistentvolumeclaims' && operation === 'UPDATE' && subresource === '',
  ignoresUpdate: ({ mayChange }) => !mayChange('spec'),
  async check({ definition, object, oldObject }) {
    // Validation already rejects any size change of an unbound claim.
    if (!object || oldObject?.['status']?.phase !== 'Bound') return;
    if (compareQuantities(sizeOf(object), sizeOf(oldObject)) <= 0) return;
    const name = storageClassOf(oldObject);
    if (name && (await known.find(storageClass.type, name))?.object['allowVolumeExpansion']) return;
    throw new ForbiddenError({ group: '', resource: definition.plural, name: object.metadata.name }, REASON);
  },
});
