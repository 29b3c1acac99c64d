/**
 * Finds out whether a pod still has what a host path was when it started. A mount follows a directory that is renamed or
 * deleted, so it misses a new one under the old name, and a disk that is mounted there later.
 */
import { existsSync } from 'node:fs';
import { readdir, readFile, realpath } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { podCgroupPath } from '../cgroups/cgroup-paths.js';
import { findMountOf, type Mount, parseMounts } from './mounts.js';

const CGROUPS = '/sys/fs/cgroup';

const readOrNothing = (file: string): Promise<string> => readFile(file, 'utf8').catch(() => '');

/** False if the pod's processes are not visible here. `cgroup` is a result of `podCgroupParent`. */
export async function hasReplacedMount(cgroup: string, path: string, mountPaths: readonly string[]): Promise<boolean> {
  const own = parseMounts(await readOrNothing('/proc/self/mountinfo'));
  return isReplaced(await realpath(path).catch(() => undefined), own, mountPaths, await readMountsOfPod(cgroup));
}

/** `path` is the real path in the agent's mount table `own`, and `mountPaths` are those in the pod's tables. */
export function isReplaced(
  path: string | undefined,
  own: readonly Mount[],
  mountPaths: readonly string[],
  ofPod: readonly Mount[],
): boolean {
  const around = path === undefined ? undefined : findMountOf(path, own);
  if (path === undefined || !around) return false;
  const root = join(around.root, relative(around.point, path));
  const isCurrent = (mount: Mount): boolean => mount.device === around.device && mount.root === root;
  return ofPod.some(({ point }) => mountPaths.includes(point)) && !ofPod.some(isCurrent);
}

/** Reads the table of one process in each of the pod's cgroups. */
async function readMountsOfPod(cgroup: string): Promise<Mount[]> {
  const isUnified = existsSync(join(CGROUPS, 'cgroup.controllers'));
  const directory = join(CGROUPS, isUnified ? '' : 'memory', podCgroupPath(cgroup));
  const names = await readdir(directory, { recursive: true }).catch(() => []);
  const mounts: Mount[] = [];
  for (const name of names.filter((one) => basename(one) === 'cgroup.procs')) {
    const [pid] = (await readOrNothing(join(directory, name))).split('\n');
    if (pid) mounts.push(...parseMounts(await readOrNothing(`/proc/${pid}/mountinfo`)));
  }
  return mounts;
}
