/** RuntimeClass: applies the scheduling constraints and the overhead of a pod's runtime class. */
import { admitRuntimeClass } from '../../schemas/kinds/core/runtime-class-admission.js';
import { type RuntimeClass, runtimeClass } from '../../schemas/kinds/core/runtime-class.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { completePod, isNewPod } from './completed-pod.js';

export const runtimeClassPlugin = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'RuntimeClass',
  handles: isNewPod,
  change({ object }) {
    if (!object) return undefined;
    const name: string | undefined = object['spec']?.runtimeClassName;
    const found = name === undefined ? undefined : known.find(runtimeClass.type, name);
    return andThen(found, (entry) =>
      completePod(object, (pod) => admitRuntimeClass(pod, entry?.object as RuntimeClass | undefined)),
    );
  },
});
