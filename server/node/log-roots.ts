/**
 * Chooses where container logs are written for collectors. `/var/log`, where log collectors look, is used only with the system's Docker
 * Engine.
 */
import path from 'node:path';
import { logsDirectory } from '../../node-agent/housekeeping/housekeeping-files.js';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';

const machinesSocket = /^(\/var)?\/run\/docker\.sock$/;

/** The second directory is the fallback for when another kubelet uses the first. */
export function logRootsOf(docker: DockerAddress, dataDirectory: string): readonly [wanted: string, spare: string] {
  const spare = path.resolve(dataDirectory, logsDirectory);
  const isMachines = 'socketPath' in docker && machinesSocket.test(docker.socketPath) && process.geteuid?.() === 0;
  return [isMachines ? '/var/log' : spare, spare];
}

/** Removes the files that the agent with this data directory has written for log collectors. */
export async function removeCollectorLogs(docker: DockerAddress, dataDirectory: string): Promise<void> {
  const { removeCollectorFiles } = await import('../../node-agent/logs/store/collector-files.js');
  for (const root of new Set(logRootsOf(docker, dataDirectory)))
    removeCollectorFiles(root, path.resolve(dataDirectory));
}
