/** The memory that a container could not give back. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { valuesOf } from '../../endpoints/cgroup-files.js';
import { containerFolder } from '../../endpoints/cgroup-paths.js';
import type { Engine } from './engine.js';

const MOUNT = '/sys/fs/cgroup';

/** The kernel is asked first: Docker counts nothing for pods whose network isn't its own. It is asked where the machine is another. Throws RuntimeError. */
export async function heldMemoryOf(engine: Engine, id: string): Promise<number> {
  const { HostConfig, Id } = await engine.call((docker) => docker.getContainer(id).inspect());
  const counted = HostConfig.CgroupParent ? await byKernel(containerFolder(HostConfig.CgroupParent, Id)) : undefined;
  if (counted !== undefined) return counted;
  const once = { stream: false, 'one-shot': true } as const;
  const { memory_stats: counters } = await engine.call((docker) => docker.getContainer(id).stats(once));
  // Docker leaves them out for a container that has ended.
  const memory: Partial<typeof counters> = counters;
  return (memory.usage ?? 0) - (memory.stats?.inactive_file ?? 0);
}

const byKernel = (folder: string): Promise<number | undefined> =>
  heldIn(join(MOUNT, 'memory', folder), 'memory.usage_in_bytes')
    .catch(() => heldIn(join(MOUNT, folder), 'memory.current'))
    .catch(() => undefined);

/** Both versions of cgroups have `inactive_file`. */
async function heldIn(folder: string, usageFile: string): Promise<number> {
  const read = (name: string) => readFile(join(folder, name), 'utf8');
  return Number(await read(usageFile)) - valuesOf(await read('memory.stat'))('inactive_file');
}
