/** Bind-mounts a volume's subPath at a dedicated path that containers can mount. */
import { type FileHandle, mkdir, readlink, rmdir, stat, unlink, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isMounted, mountBind, unmount } from './mounts.js';
import { VolumeError } from './pod-volumes.js';
import { openSubPath } from './sub-path.js';

export interface SubPathBinding {
  /** The volume's directory. */
  readonly volume: string;
  /** Relative to the volume. Created if missing. */
  readonly subPath: string;
  readonly target: string;
}

/** Idempotent. Throws VolumeError. */
export async function bindSubPath({ volume, subPath, target }: SubPathBinding): Promise<void> {
  const opened = await openSubPath(volume, subPath);
  try {
    await bind(opened, target);
  } finally {
    await opened.close();
  }
}

/** Bind-mounts the open file or directory, unless the same inode is already mounted at the target. */
async function bind(opened: FileHandle, target: string): Promise<void> {
  const wanted = await opened.stat();
  if (await isMounted(target)) {
    const present = await stat(target);
    if (present.dev === wanted.dev && present.ino === wanted.ino) return;
    await unmount(target);
    if (await isMounted(target)) throw new VolumeError(`cannot unmount ${target}`);
  }
  await removeMountPoint(target);
  await mkdir(wanted.isDirectory() ? target : dirname(target), { recursive: true });
  if (!wanted.isDirectory()) await writeFile(target, '');
  const self = await readlink('/proc/self'); // Our PID as seen in /proc, which may differ from process.pid.
  await mountBind(`/proc/${self}/fd/${opened.fd}`, target).catch(({ message }: Error) => {
    throw new VolumeError(`cannot bind a subPath: ${message}`);
  });
}

/** Not recursive, so that the kernel refuses if something is still mounted there. */
async function removeMountPoint(path: string): Promise<void> {
  await rmdir(path).catch(async (error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOTDIR') await unlink(path);
    else if (error.code !== 'ENOENT') throw error;
  });
}
