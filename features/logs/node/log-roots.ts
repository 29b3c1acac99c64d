/**
 * Chooses where container logs are written for collectors. `/var/log`, where they look, is used only with the machine's
 * own runtime.
 */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { logsDirectory } from '../../../node-agent/housekeeping/housekeeping-files.js';

/** The second directory is the fallback for when another kubelet uses the first. */
export function logRootsOf(usesSystemLogs: boolean, dataDirectory: string): readonly [wanted: string, spare: string] {
  const spare = path.resolve(dataDirectory, logsDirectory);
  return [usesSystemLogs && process.geteuid?.() === 0 ? '/var/log' : spare, spare];
}

/** A collector may be the node's first pod, and its hostPath volumes may require the directories. Never throws. */
export function createCollectorDirectories(root: string): void {
  try {
    for (const name of ['pods', 'containers']) mkdirSync(path.join(root, name), { recursive: true, mode: 0o750 });
  } catch {
    // The archive tries again with the first container, and logs the failure.
  }
}

/** Removes the files that the agent with this data directory has written for log collectors. */
export async function removeCollectorLogs(usesSystemLogs: boolean, dataDirectory: string): Promise<void> {
  const { removeCollectorFiles } = await import('../archive/store/collector-files.js');
  for (const root of new Set(logRootsOf(usesSystemLogs, dataDirectory)))
    removeCollectorFiles(root, path.resolve(dataDirectory));
}
