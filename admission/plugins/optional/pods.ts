/** Helpers shared by the optional pod plugins. */
import type { Container, KubeObject, Pod, PodSpec } from '../../../schemas/meta/object.js';
import type { AdmissionRequest, WriteKind } from '../../../runtime/writes/admission-plugin.js';
import { completePod } from '../completed-pod.js';

/** Matches creates and updates of pods, but not of their subresources. */
export const isPodWrite = ({ definition, operation, subresource }: WriteKind): boolean =>
  definition.type === 'pods' && subresource === '' && (operation === 'CREATE' || operation === 'UPDATE');

/** Sets fields of a pod's spec: in place on CREATE, and on a copy on UPDATE, where the object is shared. */
export function withSpec({ operation, object }: AdmissionRequest, fields: Partial<PodSpec>): KubeObject | undefined {
  if (!object || operation !== 'CREATE') return object && { ...object, spec: { ...object['spec'], ...fields } };
  return completePod(object, (pod) => void Object.assign(pod.spec, fields));
}

export const specOf = (object: KubeObject | undefined): Partial<PodSpec> =>
  (object as Partial<Pod> | undefined)?.spec ?? {};

const LISTS = ['initContainers', 'containers', 'ephemeralContainers'] as const;

/** All containers of a pod, each with its path. */
export function containersIn(spec: Partial<PodSpec>): readonly (readonly [path: string, container: Container])[] {
  return LISTS.flatMap((list) => {
    const containers = (spec[list] ?? []) as readonly Container[];
    return containers.map((container, i) => [`spec.${list}[${i}]`, container] as const);
  });
}
