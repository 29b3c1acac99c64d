/** Applies a pod's fsGroup to the files in its volumes. */
import { chmod, lchown, lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Pod } from '../../schemas/meta/object.js';

const SETGID = 0o2000;
const READ_WRITE = 0o660;
const READ_ONLY = 0o440;
const EXECUTE = 0o110;
const PERMISSIONS = 0o7777;

export interface FsGroup {
  readonly gid: number;
  readonly readOnly: boolean;
  /** Skip the volume if its root directory already has the expected group and mode. */
  readonly onRootMismatch?: boolean;
}

/** Returns the pod's fsGroup settings for a writable volume, if it has an fsGroup. */
export function writersOf({ spec }: Pick<Pod, 'spec'>): FsGroup | undefined {
  const { fsGroup, fsGroupChangePolicy } = spec.securityContext ?? {};
  if (fsGroup === undefined) return undefined;
  return { gid: fsGroup, readOnly: false, onRootMismatch: fsGroupChangePolicy === 'OnRootMismatch' };
}

async function isDone(root: string, { gid, readOnly }: FsGroup): Promise<boolean> {
  const stat = await lstat(root);
  const wanted = (readOnly ? READ_ONLY : READ_WRITE) | EXECUTE | SETGID;
  return stat.gid === gid && (stat.mode & wanted) === wanted;
}

/** Changes a directory after its contents, so that the root matches only once everything is done. */
async function changeGroup(path: string, group: FsGroup): Promise<void> {
  const stat = await lstat(path);
  for (const name of stat.isDirectory() ? await readdir(path) : []) {
    // Files may disappear, since other pods may be using the volume.
    await changeGroup(join(path, name), group).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
  }
  await lchown(path, stat.uid, group.gid);
  if (stat.isSymbolicLink()) return;
  const bits = group.readOnly ? READ_ONLY : READ_WRITE;
  const mode = (stat.mode & PERMISSIONS) | bits | (stat.isDirectory() ? EXECUTE | SETGID : 0);
  await chmod(path, mode); // After chown, which clears setgid.
}

/** Recursively applies chgrp, g+rwX (g+rX if read-only), and setgid on directories. Idempotent. */
export async function applyFsGroup(root: string, group: FsGroup): Promise<void> {
  if (group.onRootMismatch && (await isDone(root, group))) return;
  await changeGroup(root, group);
}
