/**
 * Pods' directories below `/var/lib/kubelet/pods`, which the clusters of a machine share. A marker file in each names
 * the data directory of its cluster. Volumes are mounted in them, so they are never deleted recursively.
 */
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '../../../runtime/process/atomic-file.js';
import { bindSubPath } from '../bind-sub-path.js';
import { makeOwnPeerGroup, unmountBelow } from '../mounts.js';
import { namesIn, CSI_DIRECTORY } from './mount-records.js';

const MARKER = '.troupe';

const clusterOf = (directory: string): Promise<string | undefined> =>
  readFile(join(directory, MARKER), 'utf8').catch(() => undefined);

/** Idempotent. */
export async function createPodDirectory(directory: string, dataDirectory: string): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o750 });
  if ((await clusterOf(directory)) !== dataDirectory)
    await writeFileAtomic(join(directory, MARKER), dataDirectory, 0o600);
}

/** Idempotent. */
export async function publishVolume(source: string, target: string): Promise<void> {
  try {
    await bindSubPath({ volume: source, subPath: '', target });
  } catch (error) {
    await removeIfEmpty(target); // It would otherwise be backed up as an empty volume.
    throw error;
  }
  await makeOwnPeerGroup(target); // Otherwise unmounting below it would also unmount below the source.
}

/** Skips the directories of other clusters and the mounts of CSI drivers. Throws if something stays mounted. */
export async function removePodDirectory(directory: string, dataDirectory: string): Promise<void> {
  if ((await clusterOf(directory)) !== dataDirectory) return;
  const volumes = join(directory, 'volumes');
  for (const plugin of await namesIn(volumes)) {
    if (plugin === CSI_DIRECTORY) continue;
    await unmountBelow(join(volumes, plugin));
    for (const name of await namesIn(join(volumes, plugin))) await removeIfEmpty(join(volumes, plugin, name));
    await removeIfEmpty(join(volumes, plugin));
  }
  await removeIfEmpty(volumes);
  await rm(join(directory, MARKER), { force: true });
  await removeIfEmpty(directory);
}

/**
 * Removes the pod directories of this cluster and of deleted clusters. Returns the data directories of the remaining
 * clusters.
 */
export async function removePodDirectories(root: string, dataDirectory: string): Promise<readonly string[]> {
  const others = new Set<string>();
  for (const uid of await namesIn(join(root, 'pods'))) {
    const directory = join(root, 'pods', uid);
    const cluster = await clusterOf(directory);
    if (cluster === undefined) continue;
    if (cluster === dataDirectory || !existsSync(cluster)) await removePodDirectory(directory, cluster);
    else others.add(cluster);
  }
  return [...others];
}

/** The kernel refuses to remove a mount point or a directory that is not empty. */
export const removeIfEmpty = (directory: string): Promise<void> => rmdir(directory).catch(() => {});
