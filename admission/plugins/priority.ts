/** Priority: sets a pod's priority and preemption policy from its PriorityClass, or from the default one. */
import type { KubeObject, Pod, PodSpec, PriorityClass } from '../../schemas/meta/object.js';
import { priorityClass } from '../../schemas/kinds/core/priority-class.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { completePod, forbidPod, isNewPod } from './completed-pod.js';
import { isSpare } from '../../schemas/kinds/pod/spares.js';

export const priorityPlugin = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'Priority',
  handles: (write) =>
    isNewPod(write) || (write.definition.type === 'pods' && write.operation === 'UPDATE' && write.subresource === ''),
  ignoresUpdate: ({ mayChange }) => !mayChange('spec'),
  change({ object, oldObject }) {
    if (!object) return undefined;
    if (oldObject) return withPriorityOf(oldObject, object);
    if (isSpare(object.metadata)) return undefined; // It has its own priority, below every class.
    const name: string | undefined = object['spec']?.priorityClassName;
    // The lookup by name refreshes the cache if it lacks a newly created class.
    const named = name ? known.find(priorityClass.type, name) : undefined;
    return andThen(named, () =>
      andThen(known.all<PriorityClass>(priorityClass.type), (classes) =>
        completePod(object, (pod) => setPriority(pod, classes)),
      ),
    );
  },
});

/** Restores the priority and preemption policy on update. They are immutable, and manifests omit them. */
function withPriorityOf({ spec: before }: KubeObject, object: KubeObject): KubeObject | undefined {
  const { priority = before.priority, preemptionPolicy = before.preemptionPolicy } = object['spec'];
  if (priority === object['spec'].priority && preemptionPolicy === object['spec'].preemptionPolicy) return undefined;
  return { ...object, spec: { ...object['spec'], priority, preemptionPolicy } };
}

/** Idempotent. Throws ForbiddenError for an unknown class, or for values that contradict the class. */
export function setPriority(pod: Pod, classes: readonly PriorityClass[]): void {
  const { spec } = pod;
  const chosen = classOf(pod, classes);
  const priority = chosen?.value ?? 0;
  const policy = chosen?.preemptionPolicy ?? 'PreemptLowerPriority';
  const computed = (value: number | string) =>
    `must not be provided in pod spec; priority admission controller computed ${value} from the given PriorityClass name`;
  if (spec.priority !== undefined && spec.priority !== priority) {
    forbidPod(pod, `the integer value of priority (${spec.priority}) ${computed(priority)}`);
  }
  if (spec.preemptionPolicy !== undefined && spec.preemptionPolicy !== policy) {
    forbidPod(pod, `the string value of PreemptionPolicy (${spec.preemptionPolicy}) ${computed(policy)}`);
  }
  spec.priority = priority;
  spec.preemptionPolicy = policy as PodSpec['preemptionPolicy'];
}

function classOf(pod: Pod, classes: readonly PriorityClass[]): PriorityClass | undefined {
  const { spec } = pod;
  const name = spec.priorityClassName;
  if (!name) {
    const chosen = defaultClass(classes);
    if (chosen) spec.priorityClassName = chosen.metadata.name;
    return chosen;
  }
  const found = classes.find(({ metadata }) => metadata.name === name);
  return found ?? forbidPod(pod, `no PriorityClass with name ${name} was found`);
}

/** Returns the global default class, or the one with the lowest value if there are several. */
export function defaultClass(classes: readonly PriorityClass[]): PriorityClass | undefined {
  let lowest: PriorityClass | undefined;
  for (const candidate of classes) {
    if (candidate.globalDefault && (!lowest || (candidate.value ?? 0) < (lowest.value ?? 0))) lowest = candidate;
  }
  return lowest;
}
