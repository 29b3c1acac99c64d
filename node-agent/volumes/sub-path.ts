/**
 * Safely opens a subPath of a volume that a container may be modifying concurrently. The path is resolved once and held
 * open, and the open descriptor is bind-mounted, so a symlink swapped in later has no effect.
 */
import { constants, type FileHandle, mkdir, open, realpath, stat } from 'node:fs/promises';
import { relative, resolve } from 'node:path';
import { VolumeError } from './pod-volumes.js';

/** Opens a reference to a file without read or write access. */
export const O_PATH = 0o10000000;
const { O_DIRECTORY, O_NOFOLLOW } = constants;
const PERMISSIONS = 0o7777;

export function isInside(base: string, path: string): boolean {
  const relativePath = relative(base, path);
  // A name such as `..data` is inside.
  return relativePath !== '..' && !relativePath.startsWith('../') && !relativePath.startsWith('/');
}

/** Normalizes a subPath. Throws VolumeError if it is absolute or contains `..`. */
function checkedSubPath(subPath: string): string {
  const parts = subPath.split('/');
  if (subPath.startsWith('/') || parts.includes('..')) {
    throw new VolumeError(`subPath "${subPath}" must be a relative path within the volume and must not contain ".."`);
  }
  return parts.filter((part) => part !== '' && part !== '.').join('/');
}

/**
 * Resolves symlinks in the existing prefix, which must stay inside the volume, and keeps the rest as written. Errors
 * contain no host paths, because anyone who can read the pod sees them.
 */
async function resolvedParts(base: string, subPath: string): Promise<string[]> {
  const parts = subPath === '' ? [] : subPath.split('/');
  for (let existing = parts.length; existing >= 0; existing--) {
    const real = await realpath(resolve(base, ...parts.slice(0, existing))).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return undefined;
      throw new VolumeError(`cannot resolve subPath "${subPath}": ${error.code}`);
    });
    if (real === undefined) continue;
    if (!isInside(base, real)) throw new VolumeError(`subPath "${subPath}" resolves to a path outside its volume`);
    const relativePath = relative(base, real);
    return [...(relativePath ? relativePath.split('/') : []), ...parts.slice(existing)];
  }
  throw new VolumeError(`the volume of subPath "${subPath}" does not exist`);
}

const below = (parent: FileHandle, name: string) => `/proc/self/fd/${parent.fd}/${name}`;

async function openChild(parent: FileHandle, name: string, isLast: boolean, mode: number): Promise<FileHandle> {
  const flags = O_PATH | O_NOFOLLOW | (isLast ? 0 : O_DIRECTORY);
  const path = below(parent, name);
  try {
    return await open(path, flags);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  await mkdir(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw error;
  });
  const made = await open(path, constants.O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
  await made.chmod(mode); // Use the volume's own mode, regardless of the umask.
  return made;
}

/**
 * Opens the subPath, creating missing directories. The caller must close the handle. Throws VolumeError if the path
 * escapes the volume.
 */
export async function openSubPath(volumePath: string, subPath: string): Promise<FileHandle> {
  const base = await realpath(volumePath);
  const parts = await resolvedParts(base, checkedSubPath(subPath));
  const mode = (await stat(base)).mode & PERMISSIONS;
  let current = await open(base, O_PATH | O_DIRECTORY | O_NOFOLLOW);
  for (const [index, name] of parts.entries()) {
    try {
      const next = await openChild(current, name, index === parts.length - 1, mode);
      await current.close();
      current = next;
      // O_PATH opens a symlink itself, which the mount would then follow.
      if ((await current.stat()).isSymbolicLink()) throw new Error('it was replaced by a symbolic link');
    } catch (error) {
      await current.close();
      throw new VolumeError(`cannot open subPath "${subPath}": ${(error as Error).message}`);
    }
  }
  return current;
}
