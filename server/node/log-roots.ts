/**
 * Chooses where container logs are written for collectors. `/var/log`, where they look, is used only with the system's
 * Docker Engine.
 */
import { mkdirSync } from 'node:fs';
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

/** A collector may be the node's first pod, and its hostPath volumes may require the directories. Never throws. */
export function createCollectorDirectories(root: string): void {
  try {
    for (const name of ['pods', 'containers']) mkdirSync(path.join(root, name), { recursive: true, mode: 0o755 });
  } catch {
    // The archive tries again with the first container, and logs the failure.
  }
}

/** Removes the files that the agent with this data directory has written for log collectors. */
export async function removeCollectorLogs(docker: DockerAddress, dataDirectory: string): Promise<void> {
  const { removeCollectorFiles } = await import('../../node-agent/logs/store/collector-files.js');
  for (const root of new Set(logRootsOf(docker, dataDirectory)))
    removeCollectorFiles(root, path.resolve(dataDirectory));
}
