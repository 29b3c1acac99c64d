/** RuntimeClass: applies the scheduling constraints and the overhead of a pod's runtime class. */
import { admitRuntimeClass } from '../../schemas/kinds/core/runtime-class-admission.js';
import { type RuntimeClass, runtimeClass } from '../../schemas/kinds/core/runtime-class.js';
import { type KnownObjects, whenThere } from '../../runtime/writes/known-objects.js';
import type { AdmissionPlugIn } from '../../runtime/writes/plug-in.js';
import { completePod, isNewPod } from './completed-pod.js';

export const runtimeClassPlugIn = (known: KnownObjects): AdmissionPlugIn => ({
  name: 'RuntimeClass',
  looksAt: isNewPod,
  change({ object }) {
    if (!object) return undefined;
    const name: string | undefined = object['spec']?.runtimeClassName;
    const found = name === undefined ? undefined : known.find(runtimeClass.type, name);
    return whenThere(found, (entry) =>
      completePod(object, (pod) => admitRuntimeClass(pod, entry?.object as RuntimeClass | undefined)),
    );
  },
});
