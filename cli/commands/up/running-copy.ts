/** Refuses to start a copy of a data directory that would share an engine's containers or volumes with the original. */
import { readLayout } from '../../../server/distributed/layout.js';
import { readContainerRecord } from '../../../server/node/container/container-record.js';
import { findOriginal } from '../../../server/node/original-directory.js';
import { findRunningOriginal } from '../../../server/lifecycle/twin-cluster.js';
import { commandLine, dataFlag, displayPath } from '../../../server/process/command-line.js';

/** The two clusters would remove each other's containers. */
export function assertNotRunningCopy(dataDirectory: string): void {
  const twin = findRunningOriginal(dataDirectory);
  if (twin === undefined) return;
  throw new Error(
    `${displayPath(dataDirectory)} is a copy of ${displayPath(twin)}, which is running, and both would manage the same containers. Stop that cluster, or inspect the copy with --runtime simulated`,
  );
}

/** The node's volume is in the engine, and was not copied. */
export function assertNotContainerCopy(dataDirectory: string): void {
  const original = findOriginal(dataDirectory, readContainerRecord(dataDirectory)?.directory);
  if (original === undefined) return;
  throw new Error(
    `${displayPath(dataDirectory)} is a copy of ${displayPath(original)}, and would change its persistent volumes, which are in Docker. Start that one, or move it away to let this copy take its place`,
  );
}

/** Its nodes' volumes, and perhaps Redis's, are in the engine and were not copied. */
export function assertNotDistributedCopy(dataDirectory: string): void {
  const original = findOriginal(dataDirectory, readLayout(dataDirectory)?.directory);
  if (original === undefined) return;
  const purge = commandLine('down', ['--purge', ...dataFlag(dataDirectory)]);
  throw new Error(
    `${displayPath(dataDirectory)} is a copy of the distributed cluster in ${displayPath(original)}, and both would use the same volumes. Start that one, or delete this copy with \`${purge}\``,
  );
}
