/**
 * Chooses where container logs are linked. `/var/log`, where log collectors look, is used only with the system's Docker
 * Engine.
 */
import path from 'node:path';
import { logsDirectory } from '../../node-agent/housekeeping/housekeeping-files.js';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import type { Clock } from '../../runtime/process/clock.js';

const machinesSocket = /^(\/var)?\/run\/docker\.sock$/;

/** The second directory is the fallback for when another kubelet uses the first. */
export function logRootsOf(docker: DockerAddress, dataDirectory: string): readonly [wanted: string, spare: string] {
  const spare = path.join(dataDirectory, logsDirectory);
  const isMachines = 'socketPath' in docker && machinesSocket.test(docker.socketPath) && process.geteuid?.() === 0;
  return [isMachines ? '/var/log' : spare, spare];
}

/** Removes links to the logs of deleted containers. Never rejects. */
export async function removeLogLinks(docker: DockerAddress, dataDirectory: string, clock: Clock): Promise<void> {
  const [{ removeDeadLinks }, { getLogDirectory }] = await Promise.all([
    import('../../node-agent/housekeeping/log-links.js'),
    import('../../node-agent/containers/docker-cleanup.js'),
  ]);
  const directory = await getLogDirectory(docker, clock).catch(() => undefined);
  if (directory) for (const root of new Set(logRootsOf(docker, dataDirectory))) await removeDeadLinks(root, directory);
}
