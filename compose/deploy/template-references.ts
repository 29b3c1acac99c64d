/** The image, Secrets, ConfigMaps and writable volumes that a workload's pods use. Pure. */
import type { KubeObject, PodSpec } from '../../schemas/meta/object.js';
import { PLATFORM } from '../../schemas/stacks/pod-settings.js';
import { stackAnnotations } from '../../schemas/stacks/stack-labels.js';
import { replicaMountsOf } from '../../schemas/stacks/undeclared-volumes.js';
import type { Manifest } from '../convert/conversion.js';
import { templateOf } from './stamp-workloads.js';

type Workload = Manifest | KubeObject;

/** The fields that refer to an object, with its kind and the key of its name. */
const REFERENCES = new Map<string, readonly [kind: string, key: string]>([
  ['secretRef', ['Secret', 'name']],
  ['secretKeyRef', ['Secret', 'name']],
  ['secret', ['Secret', 'secretName']],
  ['configMap', ['ConfigMap', 'name']],
]);

export const withPodSpec = <T extends Workload>(workload: T, spec: PodSpec): T => ({
  ...workload,
  spec: { ...(workload['spec'] as object), template: { ...templateOf(workload), spec } },
});

/** `rename` gets an ID such as `Secret/env.web`, and returns another name, or undefined to keep it. */
export function withReferences<T extends Workload>(workload: T, rename: (id: string) => string | undefined): T {
  const text = JSON.stringify(templateOf(workload).spec, (field, value: Record<string, string> | undefined) => {
    const [kind, key = ''] = REFERENCES.get(field) ?? [];
    const name = kind && value?.[key] && rename(`${kind}/${value[key]}`);
    return name ? { ...value, [key]: name } : value;
  });
  return withPodSpec(workload, JSON.parse(text));
}

export function referencedIds(workload: Workload): string[] {
  const ids = new Set<string>();
  withReferences(workload, (id) => void ids.add(id));
  return [...ids];
}

export const imageOf = (workload: Workload): string => templateOf(workload).spec!.containers[0]!.image!;

/** The image's VOLUME paths, if a deployment has recorded them. */
export const imagePathsOf = ({ metadata }: Workload): string[] =>
  metadata.annotations?.[stackAnnotations.imageVolumes]?.split('\n').slice(1) ?? [];

export const areImagePathsKnown = ({ metadata }: Workload): boolean =>
  metadata.annotations?.[stackAnnotations.imageVolumes] !== undefined;

/** Whether the pods can write data that outlasts them. It includes the image's VOLUME paths, where they are known. */
export function writesData(workload: Workload): boolean {
  const spec = templateOf(workload).spec!;
  const mounts = spec.containers[0]!.volumeMounts ?? [];
  const lasting = (spec.volumes ?? []).filter(
    (volume) => volume.persistentVolumeClaim ?? volume.hostPath ?? volume.nfs,
  );
  return (
    mounts.some(({ name, readOnly }) => !readOnly && lasting.some((volume) => volume.name === name)) ||
    imagePathsOf(workload).some((path) => !mounts.some(({ mountPath }) => mountPath === path)) ||
    replicaMountsOf(spec).length > 0
  );
}

/** The annotation with which another pod gets the same variant of the workload's image. */
export function platformAnnotationOf(workload: Workload): Record<string, string> {
  const platform = workload.metadata.annotations?.[PLATFORM] ?? templateOf(workload).metadata?.annotations?.[PLATFORM];
  return platform ? { [PLATFORM]: platform } : {};
}
