/**
 * Fills an empty volume with an image's files, as root. The files are copied into a staging directory in the volume,
 * committed by renaming that directory, and then moved up. After a kill, an uncommitted copy is discarded and a
 * committed one is finished, so a container never starts on a part of the files. Nodes that share the volume may do
 * this at the same time: the first commit wins.
 */
import { type FileHandle, lstat, mkdir, readdir, realpath, rename, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';
import { applyFsGroup, type FsGroup } from './fs-group.js';
import { below, copyOwnerAndMode, inDirectory, joined, removeTree, TreeCopy } from './untrusted-tree.js';

export interface FillTask {
  readonly volume: string;
  /** Distinguishes those who fill the same volume. */
  readonly id: string;
  /** Absent if the image has no such directory. `scratch` is a directory that no container can reach. */
  readonly source?: { readonly archive: string; readonly scratch: string; readonly group?: FsGroup | undefined };
}

const STAGING = '.troupe-filling-';
const COMMITTED = '.troupe-filled';
const MESSAGE_CHARACTERS_MAX = 500;

export const isLeftover = (name: string): boolean => name === COMMITTED || name.startsWith(STAGING);

/** A new ext4 file system has `lost+found`. */
export const hasData = (names: readonly string[]): boolean =>
  names.some((name) => name !== 'lost+found' && !isLeftover(name));

const namesIn = (directory: FileHandle): Promise<string[]> => readdir(below(directory, ''));

const ignoring =
  (...codes: readonly string[]) =>
  (error: NodeJS.ErrnoException): undefined => {
    if (!codes.includes(error.code ?? '')) throw error;
  };

/** Idempotent. Leaves a volume that has data as it is. */
export async function fillVolume({ volume, id, source }: FillTask): Promise<void> {
  await inDirectory(await realpath(volume), async (root) => {
    const isEmpty = async () => {
      const names = await namesIn(root);
      return !hasData(names) && !names.includes(COMMITTED);
    };
    if (source && (await isEmpty())) {
      const staging = below(root, `${STAGING}${id}`);
      await stage(await unpack(source), staging);
      if (await isEmpty()) await rename(staging, below(root, COMMITTED)).catch(ignoring('ENOTEMPTY', 'EEXIST'));
      await root.sync();
    }
    await inDirectory(below(root, COMMITTED), (committed) => finish(committed, root)).catch(ignoring('ENOENT'));
    const names = await namesIn(root);
    // While the volume is empty, a staging directory may be another node's work in progress.
    const stale = hasData(names) || source ? names.filter(isLeftover) : [];
    for (const name of stale) await removeTree(below(root, name));
  });
}

/** tar runs only where no container can swap a directory for a symlink. */
async function unpack({ archive, scratch, group }: NonNullable<FillTask['source']>): Promise<string> {
  const files = join(scratch, 'files');
  await mkdir(files, { recursive: true, mode: 0o755 });
  await runProgram('tar', ['-xpf', archive, '--numeric-owner', '-C', files]).catch((error: ProgramError) => {
    throw new Error((error.stderr.trim() || error.message).slice(-MESSAGE_CHARACTERS_MAX));
  });
  if (group) await applyFsGroup(files, { ...group, onRootMismatch: false });
  return files;
}

async function stage(files: string, staging: string): Promise<void> {
  await removeTree(staging);
  try {
    await new TreeCopy().run(files, staging);
  } catch (error) {
    await removeTree(staging).catch(() => {}); // Frees a full disk. The next attempt removes what is left.
    throw error;
  }
}

/** Never replaces a file, which a running container may have written in the meantime. */
async function finish(committed: FileHandle, root: FileHandle): Promise<void> {
  const [from, to] = [below(committed, ''), below(root, '')];
  for (const name of await readdir(from, 'buffer')) {
    if (isLeftover(name.toString()) || (await lstat(joined(to, name)).catch(ignoring('ENOENT')))) continue;
    await rename(joined(from, name), joined(to, name)).catch(ignoring('ENOENT'));
  }
  await copyOwnerAndMode(await committed.stat(), root);
  await root.sync();
  await rmdir(below(root, COMMITTED)).catch(ignoring('ENOENT', 'ENOTEMPTY'));
}
