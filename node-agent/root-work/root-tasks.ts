/** Tasks that require root. Each is idempotent and plain data, so a non-root agent can send it to a root process. */
import { lchown, rm } from 'node:fs/promises';
import { type PodCgroup, applyPodCgroups } from '../cgroups/cgroup-shares.js';
import { preparePodSlices, removePodCgroup, removePodSlices } from '../cgroups/pod-cgroup.js';
import { killExecuted } from '../containers/kill-executed.js';
import { bindSubPath } from '../volumes/bind-sub-path.js';
import type { FillTask } from '../volumes/fill-volume.js';
import { applyFsGroup, type FsGroup } from '../volumes/fs-group.js';
import { type HostPath, prepareHostPath } from '../volumes/host-path.js';
import { isMounted, mountHugePages, mountTmpfs, unmountBelow } from '../volumes/mounts.js';
import { mountNfs } from '../volumes/nfs.js';
import type { MoveTask } from '../volumes/move-directory.js';
import { removeTree } from '../volumes/untrusted-tree.js';

export type RootTask =
  /** Applies an fsGroup recursively. */
  | { readonly kind: 'group'; readonly path: string; readonly group: FsGroup }
  /** Changes the owner of one file. */
  | { readonly kind: 'owner'; readonly path: string; readonly uid: number; readonly gid?: number | undefined }
  /** Mounts a tmpfs volume, or with `pageBytes` a hugetlbfs, unless it is already mounted. */
  | {
      readonly kind: 'memory';
      readonly path: string;
      readonly sizeBytes?: number;
      readonly pageBytes?: number;
      readonly flags?: readonly string[];
      readonly group?: FsGroup;
    }
  /** Mounts an NFS export, unless it is already mounted. */
  | { readonly kind: 'nfs'; readonly source: string; readonly options: readonly string[]; readonly path: string }
  | { readonly kind: 'host-path'; readonly hostPath: HostPath; readonly project?: string | undefined }
  /** Bind-mounts a volume's subPath at `target`. */
  | { readonly kind: 'sub-path'; readonly volume: string; readonly subPath: string; readonly target: string }
  /** Copies an image's files into an empty volume. */
  | ({ readonly kind: 'fill' } & FillTask)
  | ({ readonly kind: 'move' } & MoveTask)
  | { readonly kind: 'unmount'; readonly path: string }
  /** Unmounts everything in a directory, then deletes it. */
  | { readonly kind: 'remove'; readonly path: string }
  /** Kills a container's processes other than its main process. */
  | { readonly kind: 'kill'; readonly pid: number; readonly containerId: string }
  /** Applies pod-level cgroup settings. */
  | { readonly kind: 'shares'; readonly pods: readonly PodCgroup[] }
  /** Removes the cgroup of a deleted pod. */
  | { readonly kind: 'cgroup'; readonly parent: string }
  /** Makes systemd stop empty pod slices, and stops those that exist. */
  | { readonly kind: 'prepare-slices' }
  /** Removes the slices and their configuration, unless pods remain. */
  | { readonly kind: 'remove-slices' };

export type RootWork = (task: RootTask) => Promise<void>;

export async function performRootTask(task: RootTask): Promise<void> {
  switch (task.kind) {
    case 'group':
      return applyFsGroup(task.path, task.group);
    case 'owner':
      return lchown(task.path, task.uid, task.gid ?? -1);
    case 'memory':
      return makeInMemory(task);
    case 'nfs':
      return mountNfs(task);
    case 'host-path':
      return prepareHostPath(task.hostPath, task.project);
    case 'sub-path':
      return bindSubPath(task);
    case 'fill':
      return (await import('../volumes/fill-volume.js')).fillVolume(task);
    case 'move':
      return (await import('../volumes/move-directory.js')).moveDirectory(task);
    case 'unmount':
      return unmountBelow(task.path);
    case 'remove':
      await unmountBelow(task.path);
      // `rm` takes memory for each file. It gets only what is left, and reports why that cannot be removed.
      await removeTree(task.path).catch(() => {});
      return rm(task.path, { recursive: true, force: true });
    case 'kill':
      return killExecuted(task);
    case 'shares':
      return applyPodCgroups(task.pods);
    case 'cgroup':
      return removePodCgroup(task.parent);
    case 'prepare-slices':
      return preparePodSlices();
    case 'remove-slices':
      return removePodSlices();
  }
}

async function makeInMemory({
  path,
  sizeBytes,
  pageBytes,
  flags,
  group,
}: Extract<RootTask, { kind: 'memory' }>): Promise<void> {
  if (await isMounted(path)) return; // Already in use: keep the file modes that the pod has set.
  await (pageBytes ? mountHugePages(path, pageBytes) : mountTmpfs(path, sizeBytes, flags));
  if (group) await applyFsGroup(path, group);
}
