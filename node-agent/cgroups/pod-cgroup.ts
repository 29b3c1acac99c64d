/**
 * Removes pod cgroups. The engine creates a container's parent cgroup or slice and never removes it, so each pod would
 * leak one until the next boot.
 */
import { existsSync } from 'node:fs';
import { readdir, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { podCgroupPath } from './cgroup-paths.js';
import { CGROUP_MOUNT, directoriesIn, isUnifiedMount } from './cgroup-tree.js';
import { removeConmonCgroup } from './conmon-cgroup.js';
import { SystemdUnits } from './systemd-units.js';

const POD_DIRECTORY = /^\/troupe\/(?:[a-z]+\/)?pod[\w.-]+$/;
const POD_SLICE = /^troupe-(?:[a-z]+-)?pod[\w.]+\.slice$/;
const ROOT_SLICE = 'troupe.slice';
const QOS_SLICES = ['troupe-burstable.slice', 'troupe-besteffort.slice'];

/** Whether this is the cgroup parent of one of our pods. */
export const needsCgroupRemoval = (parent: string | undefined): parent is string =>
  parent !== undefined && (POD_DIRECTORY.test(parent) || POD_SLICE.test(parent));

/** Removes a pod's cgroup if it is empty. Throws if the caller is not root, or if systemd refuses. */
export async function removePodCgroup(parent: string, mount = CGROUP_MOUNT, units = new SystemdUnits()): Promise<void> {
  if (POD_SLICE.test(parent)) return stopIfEmpty([parent], mount, units);
  if (!POD_DIRECTORY.test(parent)) return;
  const hierarchies = await readdir(mount).catch(() => []);
  const roots = [mount, ...hierarchies.map((name) => join(mount, name))];
  await Promise.all(
    roots.map(async (root) => {
      await removeConmonCgroup(root, parent);
      await rmdir(join(root, parent)).catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'EACCES' || error.code === 'EPERM') throw error;
      });
    }),
  );
}

/**
 * Run when an agent starts. From then on systemd stops empty pod slices itself, even while no agent runs. Those that
 * are empty already are stopped here.
 */
export async function preparePodSlices(mount = CGROUP_MOUNT, units = new SystemdUnits()): Promise<void> {
  if (!units.isRunning) return;
  await units.stopSlicesWhenEmpty();
  await stopIfEmpty(podSlices(mount), mount, units);
}

/** Run when a cluster is removed. The shared slices stay as long as another cluster has pods on the machine. */
export async function removePodSlices(mount = CGROUP_MOUNT, units = new SystemdUnits()): Promise<void> {
  if (!units.isRunning) return;
  await stopIfEmpty(podSlices(mount), mount, units);
  if (podSlices(mount).length > 0) return;
  await stopIfEmpty(QOS_SLICES, mount, units);
  await stopIfEmpty([ROOT_SLICE], mount, units);
  await units.forgetUnits((slice) => QOS_SLICES.includes(slice));
  await units.removeSlicesDropIn();
}

/** Deletes what systemd has stored for pods and containers that no longer run. */
export function forgetStoppedUnits(mount: string, units: SystemdUnits): Promise<void> {
  return units.forgetUnits((slice) => POD_SLICE.test(slice) && !existsSync(directoryOf(slice, mount)));
}

/** Unlike rmdir, `systemctl stop` would not refuse a slice that has containers, such as the pod's next sandbox. */
async function stopIfEmpty(slices: readonly string[], mount: string, units: SystemdUnits): Promise<void> {
  if (!units.isRunning) return;
  const isEmpty = (directory: string) => existsSync(directory) && directoriesIn(directory).length === 0;
  await units.stop(slices.filter((slice) => isEmpty(directoryOf(slice, mount))));
  await forgetStoppedUnits(mount, units);
}

const podSlices = (mount: string): string[] =>
  [ROOT_SLICE, ...QOS_SLICES]
    .flatMap((slice) => directoriesIn(directoryOf(slice, mount)))
    .filter((name) => POD_SLICE.test(name));

/** On cgroup v1, systemd tracks its units in a hierarchy of its own. */
const directoryOf = (slice: string, mount: string): string =>
  join(mount, isUnifiedMount(mount) ? '' : 'systemd', podCgroupPath(slice));
