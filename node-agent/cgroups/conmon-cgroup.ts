/** Removes the cgroup that Podman's cgroupfs driver creates inside a pod's for its monitor processes. */
import { readFile, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * The monitor of an exec stays for five minutes after the command has exited, so such processes are moved to the
 * hierarchy's root. Never rejects.
 */
export async function removeConmonCgroup(hierarchy: string, parent: string): Promise<void> {
  const directory = join(hierarchy, parent, 'conmon');
  const pids = await readFile(join(directory, 'cgroup.procs'), 'utf8').catch(() => undefined);
  if (pids === undefined) return;
  // A process in another PID namespace is listed as 0, which would move the writer.
  for (const pid of pids.split('\n').filter((line) => Number(line) > 0))
    await writeFile(join(hierarchy, 'cgroup.procs'), pid).catch(() => {});
  await rmdir(directory).catch(() => {});
}
