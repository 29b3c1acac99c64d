/** Decides a container's SELinux options, and which of its volumes are relabeled, by the kubelet's rules. */
import { claimNameOf } from '../../schemas/kinds/pod/pod-claims.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { Mount, SeLinuxOptions } from '../containers/container-runtime.js';
import { ContainerConfigError } from './environment.js';
import type { ConfigSource } from './pod-services.js';

/** A container's options replace the pod's as a whole. */
export const seLinuxOptionsOf = ({ spec }: Pod, container?: Container): SeLinuxOptions | undefined =>
  container?.securityContext?.seLinuxOptions ?? spec.securityContext?.seLinuxOptions ?? undefined;

/** Empty for the level that the runtime picks for the pod. */
const levelOf = (pod: Pod, container?: Container): string =>
  seLinuxOptionsOf(pod, container)?.level || (seLinuxOptionsOf(pod)?.level ?? '');

/** Returns the label for the pod's own files. A private one would lock out containers that have another level. */
function podRelabelOf(pod: Pod, container: Container): NonNullable<Mount['relabel']> {
  const { containers, initContainers = [] } = pod.spec;
  const level = levelOf(pod, container);
  return [...initContainers, ...containers].every((other) => levelOf(pod, other) === level) ? 'private' : 'shared';
}

/**
 * Returns undefined for a volume whose labels must not change: host paths, NFS, and read-only CSI volumes. A claim is
 * shared unless the pod names its level, so that the pods of a rolling update can all use it. Throws
 * ContainerConfigError.
 */
export async function volumeRelabelOf(
  config: Pick<ConfigSource, 'volume'>,
  pod: Pod,
  container: Container,
  name: string,
): Promise<Mount['relabel']> {
  const volume = pod.spec.volumes?.find((candidate) => candidate.name === name);
  if (!volume || volume.hostPath || volume.nfs || volume.csi?.readOnly) return undefined;
  if (volume.image) return 'shared'; // Pods share one copy of the image's files.
  const claim = claimNameOf(pod, volume);
  if (claim === undefined) return podRelabelOf(pod, container);
  const claimed = await config.volume(pod, claim);
  if (!claimed) throw new ContainerConfigError(`persistentvolumeclaim "${claim}" is not bound`);
  const { local, csi } = claimed.spec;
  const isWritableCsi = csi && !csi.readOnly && !volume.persistentVolumeClaim?.readOnly;
  if (!local && !isWritableCsi) return undefined;
  return volume.ephemeral || levelOf(pod, container) ? podRelabelOf(pod, container) : 'shared';
}
