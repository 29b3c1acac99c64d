/** Reads cgroup files synchronously: they are in kernel memory, and the thread pool would cost ten times as much. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const CGROUP_MOUNT = '/sys/fs/cgroup';

/** Whether this is cgroup v2. */
export const isUnifiedMount = (mount: string): boolean => existsSync(join(mount, 'cgroup.controllers'));

/** Undefined if the cgroup is gone, or the kernel lacks the file. */
export function textOf(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return undefined;
  }
}

export function directoriesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? entry.name : []));
  } catch {
    return [];
  }
}
