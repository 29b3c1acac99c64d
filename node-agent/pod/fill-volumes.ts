/** Fills the empty volumes that a container's options name with the files of its image. */
import type { ImageInfo, Mount } from '../containers/container-runtime.js';
import type { StartRequest } from './container-starter.js';
import type { PodServices } from './pod-services.js';

/** `mounts` begins with the container's `volumeMounts`, in their order. Throws RuntimeError and VolumeError. */
export async function fillVolumes(
  { volumes, runtime }: PodServices,
  { pod, container, previous }: StartRequest,
  names: readonly string[],
  image: ImageInfo,
  mounts: readonly Mount[],
): Promise<void> {
  for (const [index, { name }] of (container.volumeMounts ?? []).entries()) {
    if (!names.includes(name)) continue;
    // As in Docker, a restart does not bring back what the container has deleted. A reboot empties memory, however.
    if (previous && pod.spec.volumes?.find((volume) => volume.name === name)?.emptyDir?.medium !== 'Memory') continue;
    const { hostPath, containerPath } = mounts[index]!;
    const reader = `${pod.metadata.uid}_${container.name}`;
    await volumes.fill(pod, name, hostPath, (into) =>
      runtime.readImageDirectory(image.id, containerPath, reader, into),
    );
  }
}
