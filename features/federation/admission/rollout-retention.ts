/** Retains a deleted object for the sites or members that still need it. It also sees the garbage collector's deletions. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../../runtime/writes/object-lookup.js';
import { isFederated, isForSites } from '../../../schemas/federation/federated-namespace.js';
import { RETAINED_TYPES, retainedFrom } from '../../../schemas/federation/retained-objects.js';

export const rolloutRetention = (lookup: ObjectLookup, kinds: KindCatalog): AdmissionPlugin => ({
  name: 'RolloutRetention',
  handles: ({ definition, operation }) => operation === 'DELETE' && RETAINED_TYPES.includes(definition.type),
  reserve: (request, client) => ({
    async acquire() {
      const object = request.oldObject;
      if (!object || object.metadata.deletionTimestamp || retainedFrom(object)) return undefined;
      const home = await lookup.find('namespaces', object.metadata.namespace!);
      if (!(isForSites(home) || isFederated(home)) || home!.object.metadata.deletionTimestamp) return undefined;
      const { retainObject } = await import('../controller/retention/retain-object.js');
      await retainObject(request, { lookup, kinds, client, isForSites: isForSites(home) });
      return undefined;
    },
    // After a failed deletion, nothing reads the retained object, and the controller releases it as usual.
    settle: () => Promise.resolve(),
  }),
});
