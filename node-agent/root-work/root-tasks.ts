/** Work on this machine that takes root. Each task is plain data and may be repeated, so an agent that isn't root can send it to a process that is. */
import { lchown, rm } from 'node:fs/promises';
import { type PodCgroup, applyPodCgroups } from '../cgroups/cgroup-shares.js';
import { removePodCgroup } from '../cgroups/pod-cgroup.js';
import { killExecuted } from '../containers/docker/kill-executed.js';
import { bindSubPath } from '../volumes/bind-sub-path.js';
import { applyFsGroup, type FsGroup } from '../volumes/fs-group.js';
import { type HostPath, prepareHostPath } from '../volumes/host-path.js';
import { isMounted, mountTmpfs, unmountBelow } from '../volumes/mounts.js';
import { mountNfs } from '../volumes/nfs.js';

export type RootTask =
  /** Gives everything below to a group. */
  | { readonly kind: 'group'; readonly path: string; readonly group: FsGroup }
  /** Gives one file to a user. */
  | { readonly kind: 'owner'; readonly path: string; readonly uid: number }
  /** A volume in memory, unless it is there already. */
  | { readonly kind: 'memory'; readonly path: string; readonly sizeBytes?: number; readonly group?: FsGroup }
  /** Another machine's folder, unless it is mounted there already. */
  | { readonly kind: 'nfs'; readonly source: string; readonly options: readonly string[]; readonly path: string }
  | { readonly kind: 'host-path'; readonly hostPath: HostPath }
  /** Makes a part of a volume appear at `target`. */
  | { readonly kind: 'sub-path'; readonly volume: string; readonly subPath: string; readonly target: string }
  | { readonly kind: 'unmount'; readonly path: string }
  /** Deletes a folder after everything in it is unmounted. */
  | { readonly kind: 'remove'; readonly path: string }
  /** Kills what runs in a container besides its own process. */
  | { readonly kind: 'kill'; readonly pid: number; readonly containerId: string }
  /** What pods may use as a whole. */
  | { readonly kind: 'shares'; readonly pods: readonly PodCgroup[] }
  /** The cgroup of a pod that is gone. */
  | { readonly kind: 'cgroup'; readonly parent: string };

export type RootWork = (task: RootTask) => Promise<void>;

export async function performRootTask(task: RootTask): Promise<void> {
  switch (task.kind) {
    case 'group':
      return applyFsGroup(task.path, task.group);
    case 'owner':
      return lchown(task.path, task.uid, -1);
    case 'memory':
      return makeInMemory(task);
    case 'nfs':
      return mountNfs(task);
    case 'host-path':
      return prepareHostPath(task.hostPath);
    case 'sub-path':
      return bindSubPath(task);
    case 'unmount':
      return unmountBelow(task.path);
    case 'remove':
      await unmountBelow(task.path);
      return rm(task.path, { recursive: true, force: true });
    case 'kill':
      return killExecuted(task);
    case 'shares':
      return applyPodCgroups(task.pods);
    case 'cgroup':
      return removePodCgroup(task.parent);
  }
}

async function makeInMemory({ path, sizeBytes, group }: Extract<RootTask, { kind: 'memory' }>): Promise<void> {
  if (await isMounted(path)) return; // It is the pod's by now, with the modes that it gave its files.
  await mountTmpfs(path, sizeBytes);
  if (group) await applyFsGroup(path, group);
}
