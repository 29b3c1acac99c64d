/**
 * Finds out whether a pod still has what a host path was when it started. A mount follows a directory that is renamed or
 * deleted, so it misses a new one under the old name, and a disk that is mounted there later.
 */
import { existsSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { podCgroupPath } from '../cgroups/cgroup-paths.js';
import { mountPoints } from './mounts.js';

const CGROUPS = '/sys/fs/cgroup';
/** The engine may run in a virtual machine with its own clock. */
const CLOCK_SKEW_MAX_MS = 2_000;

const readOrNothing = (file: string): Promise<string> => readFile(file, 'utf8').catch(() => '');

/** Returns the `/proc` directory of one process in each of a pod's cgroups. `cgroup` is a result of `podCgroupParent`. */
export async function findProcessesOfPod(cgroup: string): Promise<string[]> {
  const isUnified = existsSync(join(CGROUPS, 'cgroup.controllers'));
  const directory = join(CGROUPS, isUnified ? '' : 'memory', podCgroupPath(cgroup));
  const names = await readdir(directory, { recursive: true }).catch(() => []);
  const lists = names.filter((name) => basename(name) === 'cgroup.procs');
  const texts = await Promise.all(lists.map((name) => readOrNothing(join(directory, name))));
  return texts.flatMap((text) => text.split('\n', 1)).flatMap((pid) => (pid ? `/proc/${pid}` : []));
}

/** Undefined if the processes' mounts cannot be inspected, as without root. `mountPaths` are paths in their containers. */
export async function hasReplacedMount(
  path: string,
  mountPaths: readonly string[],
  processes: readonly string[],
): Promise<boolean | undefined> {
  const mounted: string[] = [];
  for (const process of processes) {
    const points = mountPoints(await readOrNothing(join(process, 'mountinfo')));
    for (const point of mountPaths.filter((one) => points.includes(one)))
      mounted.push(...(await identify(join(process, 'root', point))));
  }
  const [current] = await identify(path);
  if (current === undefined || mounted.length === 0) return undefined;
  // Another container may have another volume at the same path.
  return !mounted.includes(current);
}

/** A container cannot have mounted what was created after its start. This needs no root, but misses an older directory. */
export async function isCreatedAfter(path: string, startedAtMs: number): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && found.birthtimeMs > startedAtMs + CLOCK_SKEW_MAX_MS;
}

/** Returns the device and inode of a file, or nothing. */
async function identify(file: string): Promise<string[]> {
  const found = await stat(file, { bigint: true }).catch(() => undefined);
  return found ? [`${found.dev}:${found.ino}`] : [];
}
