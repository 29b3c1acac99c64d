/** Keeps the paths that an image declares with VOLUME for the life of the pod, instead of that of one container. */
import { posix } from 'node:path';
import { UNDECLARED_VOLUME } from '../../schemas/stacks/container-options.js';
import type { ImageInfo, Mount } from '../containers/container-runtime.js';
import type { StartRequest } from './container-starter.js';
import { ContainerConfigError } from './environment.js';
import type { PodServices } from './pod-services.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import { lostVolumesMessage, volumePathsOf } from '../../schemas/stacks/undeclared-volumes.js';
import { directoryNameOf } from '../volumes/unclaimed-names.js';
import { saveEngineVolumes } from '../../migrations/readers/node-agent/volumes/engine-volumes.js';

/** Each path costs a copy and a mount. */
const PATHS_MAX = 64;

/** Returns a mount for each such path that `mounts` lacks. Throws ContainerConfigError, RuntimeError and VolumeError. */
export async function mountUndeclaredVolumes(
  services: PodServices,
  { pod, container, previous }: StartRequest,
  image: ImageInfo,
  mounts: readonly Mount[],
): Promise<Mount[]> {
  const { volumes, runtime } = services;
  const taken = new Set(mounts.map(({ containerPath }) => posix.resolve('/', containerPath)));
  const paths = volumePathsOf(image.volumes).filter((path) => !taken.has(path));
  if (paths.length > PATHS_MAX) throw new ContainerConfigError(`the image declares more than ${PATHS_MAX} volumes`);
  if (paths.length > 0 && previous) await saveEngineVolumes(runtime, volumes, [previous]);
  const added: Mount[] = [];
  for (const containerPath of paths) {
    const hostPath = await volumes.createPodDirectory(pod.metadata.uid, directoryNameOf(container, containerPath));
    await volumes.fill(pod, containerPath, hostPath, (into) =>
      runtime.readImageDirectory(image.id, containerPath, `${pod.metadata.uid}_${container.name}`, into),
    );
    added.push({
      hostPath,
      containerPath,
      readOnly: false,
      ...(services.machine.hasSeLinux && { relabel: 'private' }),
    });
  }
  const message =
    stackOf(pod) === undefined
      ? lostVolumesMessage(paths)
      : `the image's VOLUME ${paths.join(', ')} has no claim, so only a replacement on the same node gets its data`;
  if (paths.length > 0 && !previous) services.event(pod, 'Warning', UNDECLARED_VOLUME, message, container.name);
  return added;
}
