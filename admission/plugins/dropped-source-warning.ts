/** Warns when a new claim's data source is dropped, as Kubernetes does silently. Its volume would look like a failed restore. */
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { withSources } from '../../schemas/kinds/storage/claim-sources.js';

type Claim = { readonly spec?: Parameters<typeof withSources>[0] };

export const droppedSourceWarning: AdmissionPlugin = {
  name: 'DroppedDataSource',
  handles: ({ definition: { type }, operation, subresource }) =>
    operation === 'CREATE' && subresource === '' && type === 'persistentvolumeclaims',
  change({ object, warnings }) {
    const { spec } = (object ?? {}) as Claim;
    if (!(spec?.dataSource || spec?.dataSourceRef) || withSources(spec).dataSourceRef) return undefined;
    warnings.push(
      spec.dataSourceRef
        ? 'spec.dataSourceRef is ignored, so the volume starts empty: remove its namespace; the source must be in the namespace of the claim'
        : 'spec.dataSource is ignored, so the volume starts empty: it must be a PersistentVolumeClaim, or a VolumeSnapshot with apiGroup snapshot.storage.k8s.io',
    );
    return undefined;
  },
};
