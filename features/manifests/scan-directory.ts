/** Lists the files of the manifests directory without reading them. Symbolic links are followed. */
import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { LOST_AND_FOUND } from '../../server/process/machine-directories.js';

export interface Entry {
  /** The path in the directory. */
  readonly name: string;
  readonly kind: 'manifest' | 'archive' | 'other';
  /** Changes with every write. It includes the ctime, because Nix and `cp -p` keep the mtime. */
  readonly stamp: string;
  /** Why it cannot be read. It may then be a directory. */
  readonly error?: string | undefined;
}

/** Each entry costs a system call in every scan. */
const ENTRIES_MAX = 2_000;
/** Hidden files, and the temporary files and backups of editors, patch, package managers and browsers. */
const IGNORED = /^[.#]|~$|\.(skip|swp|swx|tmp|bak|orig|rej|save|part|crdownload|dpkg-\w+|rpm\w+)$|___jb_\w+___$/i;

function kindOf(name: string): Entry['kind'] {
  if (/\.(ya?ml|json)$/i.test(name)) return 'manifest';
  return /\.(tgz|tar\.gz)$/i.test(name) ? 'archive' : 'other';
}

/** Sorted by name within each directory. Returns nothing if `root` does not exist. Rejects if it cannot be listed. */
export async function scanDirectory(root: string): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  let count = 0;
  const fail = (name: string, error: string) => entries.push({ name, kind: 'manifest', stamp: error, error });
  const walk = async (directory: string, ancestors: readonly string[]): Promise<void> => {
    const names = new Set((await readdir(path.join(root, directory))).toSorted());
    for (const base of names) {
      if (IGNORED.test(base) || base === LOST_AND_FOUND || names.has(`${base}.skip`)) continue;
      if (++count > ENTRIES_MAX) return;
      const name = path.join(directory, base);
      await visit(name, ancestors).catch((error: NodeJS.ErrnoException) => fail(name, describeFileError(error)));
    }
  };
  const visit = async (name: string, ancestors: readonly string[]): Promise<void> => {
    const stats = await stat(path.join(root, name), { bigint: true });
    const [id, kind] = [`${stats.dev}:${stats.ino}`, kindOf(name)];
    if (stats.isDirectory()) return ancestors.includes(id) ? undefined : walk(name, [...ancestors, id]);
    if (kind === 'other') entries.push({ name, kind, stamp: '' });
    else if (stats.isFile()) entries.push({ name, kind, stamp: `${id} ${stats.size} ${stats.ctimeNs}` });
    else fail(name, 'it is not a regular file');
  };
  try {
    const { dev, ino } = await stat(root, { bigint: true });
    await walk('', [`${dev}:${ino}`]);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  if (count > ENTRIES_MAX) throw new Error(`it has more than ${ENTRIES_MAX} files and directories`);
  return entries;
}

const causes: Readonly<Record<string, string>> = {
  ENOENT: 'it is a dangling symbolic link, or was just removed',
  ELOOP: 'it is a loop of symbolic links',
  EACCES: 'permission denied',
};

export const describeFileError = ({ code, message }: NodeJS.ErrnoException): string => causes[code ?? ''] ?? message;

export const fingerprintOf = (entries: readonly Entry[]): string =>
  JSON.stringify(entries.map(({ name, stamp }) => [name, stamp]));
