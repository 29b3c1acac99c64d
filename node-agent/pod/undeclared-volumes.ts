/** Keeps the paths that an image declares with VOLUME for the life of the pod, instead of that of one container. */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { UNDECLARED_VOLUME } from '../../schemas/stacks/container-options.js';
import type { ImageInfo, Mount } from '../containers/container-runtime.js';
import type { StartRequest } from './container-starter.js';
import { ContainerConfigError } from './environment.js';
import type { PodServices } from './pod-services.js';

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
  const taken = new Set(['/', ...mounts.map(({ containerPath }) => posix.resolve('/', containerPath))]);
  const declared = new Set(image.volumes?.map((path) => posix.resolve('/', path)));
  const paths = [...declared].filter((path) => !taken.has(path));
  if (paths.length > PATHS_MAX) throw new ContainerConfigError(`the image declares more than ${PATHS_MAX} volumes`);
  const added: Mount[] = [];
  for (const containerPath of paths) {
    const name = `${container.name}-${createHash('sha256').update(containerPath).digest('hex').slice(0, 16)}`;
    const hostPath = await volumes.createPodDirectory(pod.metadata.uid, name);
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
  const message = `the image's VOLUME ${paths.join(', ')} is lost when the pod is replaced; mount a volume there to keep it`;
  if (paths.length > 0 && !previous) services.event(pod, 'Warning', UNDECLARED_VOLUME, message, container.name);
  return added;
}
