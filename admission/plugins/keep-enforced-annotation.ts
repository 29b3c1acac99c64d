/** Keeps the annotation of kube-system without which a gateway of release 0.3.0 allows everything. */
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { ENFORCED, hasEnforcedAnnotation, withEnforcedAnnotation } from '../../schemas/kinds/core/enforcement.js';

export const keepEnforcedAnnotation: AdmissionPlugin = {
  name: 'KeepEnforcedAnnotation',
  // Subresources can change annotations too.
  handles: ({ definition, operation }) => definition.type === 'namespaces' && operation === 'UPDATE',
  ignoresUpdate: ({ key }) => key !== ENFORCED.namespace,
  change({ key, object, oldObject }) {
    if (key !== ENFORCED.namespace || !object || !oldObject) return undefined;
    // One that was never there is not added here, because a migration must see that it is missing.
    const isRemoved = hasEnforcedAnnotation(oldObject) && !hasEnforcedAnnotation(object);
    return isRemoved ? withEnforcedAnnotation(object) : undefined;
  },
};
