/**
 * Removes pod cgroups. With the cgroupfs driver, Docker creates a container's parent cgroup and never removes it, so
 * each pod would leak one in every hierarchy until the next boot.
 */
import { readdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';

const MOUNT = '/sys/fs/cgroup';

/** Whether this is the cgroupfs parent of one of our pods, which we must remove. systemd removes its slices itself. */
export const needsCgroupRemoval = (parent: string | undefined): parent is string =>
  parent !== undefined && /^\/troupe\/(?:[a-z]+\/)?pod[\w.-]+$/.test(parent);

/** Removes a pod's cgroup if it is empty; otherwise the kernel refuses. Throws only if the caller is not root. */
export async function removePodCgroup(parent: string, mount = MOUNT): Promise<void> {
  if (!needsCgroupRemoval(parent)) return;
  const hierarchies = await readdir(mount).catch(() => []);
  const paths = [join(mount, parent), ...hierarchies.map((name) => join(mount, name, parent))];
  await Promise.all(
    paths.map((path) =>
      rmdir(path).catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'EACCES' || error.code === 'EPERM') throw error;
      }),
    ),
  );
}
