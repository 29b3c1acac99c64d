/** Finds the data that has no claim, and that therefore no backup includes. Pure. */
import { controllerOf, type KubeObject, type PodSpec } from '../../../schemas/meta/object.js';
import { stackAnnotations, stackOf } from '../../../schemas/stacks/stack-labels.js';
import { replicaMountsOf } from '../../../schemas/stacks/undeclared-volumes.js';

export interface UnclaimedStorage {
  readonly namespace: string | undefined;
  /** Such as `Deployment/web`. */
  readonly object: string;
  readonly message: string;
}

export function podSpecOf({ kind, spec }: KubeObject): PodSpec | undefined {
  const found = kind === 'Pod' ? spec : (spec?.jobTemplate?.spec ?? spec)?.template?.spec;
  return Array.isArray(found?.containers) ? found : undefined;
}

/** Describes the writable mounts whose data is outside the pod and its claims. */
export function outsideMountsOf({ containers, initContainers = [], volumes = [] }: PodSpec): string[] {
  const mounts = [...containers, ...initContainers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  return volumes.flatMap(({ name, hostPath, nfs, csi }) => {
    if (!mounts.some((mount) => mount.name === name && !mount.readOnly) || (nfs ?? csi)?.readOnly) return [];
    if (hostPath) return /Socket|CharDevice/.test(hostPath.type ?? '') ? [] : `the host path ${hostPath.path}`;
    return nfs
      ? `the NFS share ${nfs.server}:${nfs.path}`
      : csi
        ? `an inline volume of the CSI driver ${csi.driver}`
        : [];
  });
}

function describeStorage(object: KubeObject): string[] {
  const { kind, metadata, spec, status } = object;
  if (kind === 'PersistentVolume')
    return status?.phase === 'Released' ? [`the retained data of the deleted claim ${spec.claimRef?.name}`] : [];
  const pod = podSpecOf(object);
  if (!pod || !stackOf(object)) return pod ? outsideMountsOf(pod) : [];
  const declared = metadata.annotations?.[stackAnnotations.imageVolumes]?.split('\n').slice(1) ?? [];
  const unmounted = declared.filter(
    (path) => !pod.containers[0]!.volumeMounts?.some(({ mountPath }) => mountPath === path),
  );
  const paths = [...unmounted, ...replicaMountsOf(pod).map(({ mountPath }) => mountPath)];
  return [...outsideMountsOf(pod), ...paths.map((path) => `the anonymous volume ${path}`)];
}

/** `objects` are workloads, pods and PersistentVolumes. A controller among them stands for what it owns. */
export function findUnclaimedStorage(objects: readonly KubeObject[]): UnclaimedStorage[] {
  const workloads = new Set(objects.filter(podSpecOf).map(({ metadata }) => metadata.uid));
  return objects
    .filter((object) => !workloads.has(controllerOf(object)?.uid ?? ''))
    .flatMap((object) =>
      describeStorage(object).map((message) => ({
        namespace: object.metadata.namespace ?? object['spec'].claimRef?.namespace,
        object: `${object.kind}/${object.metadata.name}`,
        message,
      })),
    );
}
