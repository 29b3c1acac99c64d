/**
 * Copies and removes directory trees, as root, in a volume that a container may be changing at the same time. Each step
 * names one entry of a directory that is held open and follows no symlink, so nothing outside the volume is touched.
 */
import type { Stats } from 'node:fs';
import * as fs from 'node:fs/promises';
import { runProgram } from '../../runtime/programs/run-program.js';

const { O_RDONLY, O_DIRECTORY, O_NOFOLLOW } = fs.constants;
const PERMISSIONS = 0o7777;
/** A pod that may not run as root must not be able to plant a setuid file on the node or on a shared volume. */
const SET_ID = 0o6000;
/** Each level holds a descriptor open. */
const DEPTH_MAX = 256;
/** Beyond this many files and directories, flushing the whole file system once is faster. */
const SINGLE_FLUSHES_MAX = 100;
const FILES_AT_ONCE = 8;

/** File names need not be UTF-8. */
type Path = string | Buffer;

export const below = (parent: fs.FileHandle, name: string): string => `/proc/self/fd/${parent.fd}/${name}`;

export const joined = (directory: Path, name: Buffer): Buffer => Buffer.concat([Buffer.from(directory), name]);

/** Rejects if the last component of the path is not a real directory. */
export async function inDirectory<T>(path: Path, work: (directory: fs.FileHandle) => Promise<T>): Promise<T> {
  const directory = await fs.open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
  try {
    return await work(directory);
  } finally {
    await directory.close();
  }
}

export async function copyOwnerAndMode(from: Stats, to: fs.FileHandle): Promise<void> {
  await to.chown(from.uid, from.gid);
  await to.chmod(from.mode & PERMISSIONS & (from.isDirectory() ? PERMISSIONS : ~SET_ID));
}

function checkDepth(depth: number): void {
  if (depth > DEPTH_MAX) throw new Error(`directories are nested more than ${DEPTH_MAX} deep`);
}

/** Succeeds if the path does not exist. */
export async function removeTree(path: Path, depth = 0): Promise<void> {
  checkDepth(depth);
  try {
    if (!(await fs.lstat(path)).isDirectory()) return await fs.unlink(path);
    await inDirectory(path, async (directory) => {
      const inside = below(directory, '');
      for (const name of await fs.readdir(inside, 'buffer')) await removeTree(joined(inside, name), depth + 1);
    });
    await fs.rmdir(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

/** Copies directories, files and symlinks with their owners, modes and times. Devices, pipes and sockets are left out. */
export class TreeCopy {
  #entries = 0;

  /** `from` must be out of every container's reach, and `to` must not exist. The copy is on disk afterwards. */
  async run(from: string, to: string): Promise<void> {
    await this.#copyDirectory(from, to, 0);
    if (this.#entries <= SINGLE_FLUSHES_MAX) return;
    await inDirectory(to, ({ fd }) => runProgram('sync', ['-f', `/proc/${process.pid}/fd/${fd}`]));
  }

  async #copyDirectory(from: Path, to: Path, depth: number): Promise<void> {
    checkDepth(depth);
    await fs.mkdir(to, 0o700);
    await inDirectory(to, async (directory) => {
      const [source, target] = [joined(from, Buffer.from('/')), below(directory, '')];
      const names = await fs.readdir(from, 'buffer');
      const subdirectories: Buffer[] = [];
      const copyRest = async () => {
        for (let name = names.pop(); name; name = names.pop()) {
          const found = await fs.lstat(joined(source, name));
          if (found.isDirectory()) subdirectories.push(name);
          else await this.#copyEntry(found, joined(source, name), joined(target, name));
        }
      };
      // All must have settled before the descriptor is closed, since its number is reused.
      for (const result of await Promise.allSettled(Array.from({ length: FILES_AT_ONCE }, copyRest)))
        if (result.status === 'rejected') throw result.reason;
      for (const name of subdirectories)
        await this.#copyDirectory(joined(source, name), joined(target, name), depth + 1);
      await this.#complete(await fs.lstat(from), directory);
    });
  }

  async #copyEntry(found: Stats, from: Buffer, to: Buffer): Promise<void> {
    if (found.isSymbolicLink()) {
      await fs.symlink(await fs.readlink(from, 'buffer'), to);
      return fs.lchown(to, found.uid, found.gid);
    }
    if (!found.isFile()) return;
    const file = await fs.open(to, 'wx', 0o600);
    try {
      // copyFile applies the source's mode.
      if (found.mode & SET_ID) await fs.chmod(from, found.mode & PERMISSIONS & ~SET_ID);
      await fs.copyFile(from, `/proc/self/fd/${file.fd}`);
      await this.#complete(found, file);
    } finally {
      await file.close();
    }
  }

  async #complete(from: Stats, to: fs.FileHandle): Promise<void> {
    await copyOwnerAndMode(from, to);
    await to.utimes(from.atime, from.mtime);
    if (++this.#entries <= SINGLE_FLUSHES_MAX) await to.sync();
  }
}
