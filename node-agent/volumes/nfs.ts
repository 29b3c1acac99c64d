/** Mounts NFS volumes. */
import { mkdir } from 'node:fs/promises';
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';
import type { RootTask } from '../root-work/root-tasks.js';
import { isMounted } from './mounts.js';
import { VolumeError } from './pod-volumes.js';

/** mount(8) would hang forever if the server is unavailable. */
const MOUNT_MS = 120_000;

type NfsTask = Extract<RootTask, { kind: 'nfs' }>;

/**
 * Builds the mount task. IPv6 addresses are bracketed, since mount(8) would otherwise split them at the first colon.
 * Pure.
 */
export function nfsTask(
  {
    server,
    path: directory,
    readOnly,
  }: { readonly server: string; readonly path: string; readonly readOnly?: boolean },
  path: string,
  options: readonly string[] = [],
): NfsTask {
  const host = server.includes(':') && !server.startsWith('[') ? `[${server}]` : server;
  return { kind: 'nfs', source: `${host}:${directory}`, options: [...(readOnly ? ['ro'] : []), ...options], path };
}

/** Idempotent. Throws VolumeError with the message of mount(8). */
export async function mountNfs({ source, options, path }: NfsTask): Promise<void> {
  if (await isMounted(path)) return;
  await mkdir(path, { recursive: true, mode: 0o750 });
  const named = options.length > 0 ? ['-o', options.join(',')] : [];
  const limits = { deadlineMs: MOUNT_MS, killSignal: 'SIGKILL' } as const;
  await runProgram('mount', ['-t', 'nfs', ...named, source, path], limits).catch(
    ({ stderr, message }: ProgramError) => {
      const hint = /helper program|bad option/.test(stderr) ? ' (is nfs-common installed on this node?)' : '';
      throw new VolumeError(`mount failed: ${(stderr || message).trim()}${hint}`);
    },
  );
}
