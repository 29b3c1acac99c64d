/** `troupe down`: archives what containers have logged since the agent stopped, before they are removed. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { logArchiveDirectory } from '../../../node-agent/housekeeping/housekeeping-files.js';
import { DiskArchive } from '../archive/store/disk-archive.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import type { StoppedNode } from '../../feature.js';

/** No agent may have the archive open. Never rejects, because a failure must not keep the cluster from stopping. */
export async function archiveLastLogs({ dataDirectory, runtime, clock, print }: StoppedNode): Promise<void> {
  const directory = path.join(dataDirectory, logArchiveDirectory);
  if (!existsSync(directory)) return;
  let failure: Error | undefined;
  let archive: DiskArchive | undefined;
  try {
    // The next agent knows the limits and enforces them.
    const limits = { budgetBytes: Number.POSITIVE_INFINITY, retentionMs: clock.now() };
    const warn = (_message: string, error: Error) => (failure ??= error);
    archive = new DiskArchive({ directory, ...limits, clock, turn: new SystemTurn(), warn });
    for (const id of archive.pushedRuns()) {
      const range = { since: await archive.resumePush(id), follow: false };
      for await (const text of runtime.readLog?.(id, range, new AbortController().signal) ?? [])
        await archive.push(id, text);
    }
    await archive.retain([]);
  } catch (error) {
    failure ??= error as Error;
  }
  await archive?.close();
  if (failure) print(`Failed to archive the containers' last log lines: ${failure.message}`);
}
