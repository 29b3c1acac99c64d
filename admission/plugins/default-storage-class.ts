/** DefaultStorageClass: gives a claim without a class the default one, before it can be bound. */
import type { PersistentVolumeClaim, StorageClass } from '../../schemas/meta/object.js';
import { namesClass } from '../../schemas/kinds/pod/claim-spec.js';
import { defaultClassOf, storageClass } from '../../schemas/kinds/storage/storage-class.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

export const defaultStorageClass = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'DefaultStorageClass',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'persistentvolumeclaims' && operation === 'CREATE' && subresource === '',
  async change({ object }) {
    if (!object || namesClass(object as PersistentVolumeClaim)) return undefined;
    const chosen = defaultClassOf(await known.all<StorageClass>(storageClass.type));
    return chosen && { ...object, spec: { ...object['spec'], storageClassName: chosen.metadata.name } };
  },
});
