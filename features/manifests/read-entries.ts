/** Reads the manifests and chart archives that a scan found. */
import { constants } from 'node:fs';
import { open, realpath } from 'node:fs/promises';
import path from 'node:path';
import { findWriters } from './find-writers.js';
import { describeFileError, type Entry } from './scan-directory.js';

export type Content = { readonly name: string } & (
  | { readonly bytes: Buffer }
  /** `isBusy` means that the file is being written, so the error will pass without a change. */
  | { readonly error: string; readonly isBusy?: boolean }
);

export interface Contents {
  readonly manifests: readonly Content[];
  readonly archives: readonly Content[];
}

/** The CRDs of the Prometheus operator, one of the largest common manifests, have 4 MB. */
const MANIFEST_BYTES_MAX = 16 * 1024 * 1024;
/** In base64, an archive must fit into its HelmChart. */
const ARCHIVE_BYTES_MAX = 1024 * 1024;
/** All files are in memory during a pass. */
const TOTAL_BYTES_MAX = 64 * 1024 * 1024;

/** `changing` names the files whose stamp has not settled. Never rejects. */
export async function readEntries(
  root: string,
  entries: readonly Entry[],
  changing: ReadonlySet<string>,
): Promise<Contents> {
  const wanted = entries.filter(({ kind }) => kind !== 'other');
  const files = await Promise.all(wanted.map(({ name }) => realpath(path.join(root, name)).catch(() => '')));
  const writers = await findWriters(new Set(files));
  let totalBytes = 0;
  const read = async ({ name, kind, error }: Entry, writer: string | undefined): Promise<Content> => {
    if (error !== undefined) return { name, error };
    if (writer !== undefined) return { name, error: `process ${writer} is still writing it`, isBusy: true };
    if (changing.has(name)) return { name, error: 'it keeps changing', isBusy: true };
    const bytes = await readUpTo(path.join(root, name), kind === 'archive' ? ARCHIVE_BYTES_MAX : MANIFEST_BYTES_MAX);
    totalBytes += bytes.length;
    if (totalBytes <= TOTAL_BYTES_MAX) return { name, bytes };
    return { name, error: `the files of the directory are larger than ${TOTAL_BYTES_MAX >> 20} MiB in all` };
  };
  const contents = { manifests: [] as Content[], archives: [] as Content[] };
  for (const [at, entry] of wanted.entries()) {
    const failed = (error: NodeJS.ErrnoException) => ({ name: entry.name, error: describeFileError(error) });
    const content = await read(entry, writers.get(files[at]!)).catch(failed);
    contents[entry.kind === 'archive' ? 'archives' : 'manifests'].push(content);
  }
  return contents;
}

async function readUpTo(file: string, bytesMax: number): Promise<Buffer> {
  // Opening would block forever if the file had just been replaced by a named pipe.
  const handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stats = await handle.stat();
    if (!stats.isFile()) throw new Error('it is not a regular file');
    if (stats.size > bytesMax) throw new Error(`it is larger than ${bytesMax >> 20} MiB`);
    return await handle.readFile();
  } finally {
    await handle.close();
  }
}
