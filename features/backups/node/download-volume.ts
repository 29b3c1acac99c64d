/** Restores a snapshot beside the volumes, and stops before the node would evict pods for lack of space. */
import { existsSync } from 'node:fs';
import { chmod, lstat, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '../../../runtime/programs/run-program.js';
import type { JobRequest } from '../../../schemas/messages/backup-jobs.js';
import type { JobContext } from './job-context.js';
import { SpareSpace } from '../snapshot/spare-space.js';

type Source = JobRequest<'fetch'>['snapshot'];

/** Holds an empty volume, or the file of a dump. */
const NEW_VOLUME = 'data';

/** Implements `Download`. */
export async function downloadVolume(snapshot: Source, name: string, context: JobContext): Promise<string> {
  const directory = join(context.disk().root, name);
  const entry = snapshot ? await restore(snapshot, directory, context) : await createVolume(directory, context);
  if (!(await lstat(join(directory, entry))).isDirectory()) throw new Error('the restored volume is not a directory');
  await runProgram('sync', ['-f', directory]); // restic flushes nothing.
  return join(name, entry);
}

async function restore({ id, access }: NonNullable<Source>, directory: string, context: JobContext): Promise<string> {
  const stop = new AbortController();
  const restic = await context.openRestic(access, { signal: AbortSignal.any([context.signal, stop.signal]) });
  const { bytes, entries } = await restic.describe(id);
  const [top] = entries;
  // A node wrote the snapshot. A symbolic link would give the pod any directory of this node.
  if (
    entries.length !== 1 ||
    !['dir', 'file'].includes(top!.type) ||
    !/^[\w.-]+$/.test(top!.name) ||
    /^\.+$/.test(top!.name)
  )
    throw new Error(
      `snapshot ${id.slice(0, 8)} is not a volume: it must have exactly one directory or file at its top`,
    );
  const space = await SpareSpace.of(context.disk().root, context.agent);
  const spare = Math.max(0, (await space.free()).bytes);
  const shortage = new Error(
    `the disk of node ${context.agent.nodeName} is too full for a copy of ${Math.ceil(bytes / 1e6)} MB (${Math.floor(spare / 1e6)} MB are free above its eviction threshold): free space or inodes, or choose another node`,
  );
  // Sparse files need less than their size, and a second download reuses the first.
  if (bytes > spare && !existsSync(directory) && (await restic.distinctBytes(id)) > spare) throw shortage;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const isDump = top!.type === 'file';
  const entry = isDump ? await createVolume(directory, context) : top!.name;
  void space.watch(stop.signal).catch(() => stop.abort(shortage));
  try {
    await restic.restore(id, isDump ? join(directory, entry) : directory);
    return entry;
  } catch (error) {
    if (error === shortage) await context.disk().asRoot({ kind: 'remove', path: directory });
    throw error;
  } finally {
    stop.abort();
  }
}

/** Like a provisioned volume, it is writable for every user. */
async function createVolume(directory: string, context: JobContext): Promise<string> {
  await context.disk().asRoot({ kind: 'remove', path: directory });
  await mkdir(join(directory, NEW_VOLUME), { recursive: true, mode: 0o700 });
  await chmod(join(directory, NEW_VOLUME), 0o777);
  return NEW_VOLUME;
}
