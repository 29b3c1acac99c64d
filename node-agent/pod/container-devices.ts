/** Resolves a container's `volumeDevices` to block devices on the host. Pure. */
import type { Device } from '../containers/container-runtime.js';
import { isReadOnlyClaim } from './container-mounts.js';
import type { StartRequest } from './container-starter.js';
import { ContainerConfigError } from './environment.js';

/** Throws ContainerConfigError. */
export function devicesOf({
  pod,
  container,
  volumePaths,
}: Pick<StartRequest, 'pod' | 'container' | 'volumePaths'>): Device[] {
  return (container.volumeDevices ?? []).map(({ name, devicePath }) => {
    const hostPath = volumePaths.get(name);
    const volume = pod.spec.volumes?.find((candidate) => candidate.name === name);
    if (hostPath === undefined || !volume)
      throw new ContainerConfigError(`cannot find volume "${name}" to pass into container "${container.name}"`);
    return { hostPath, containerPath: devicePath, permissions: isReadOnlyClaim(volume) ? 'r' : 'mrw' };
  });
}
