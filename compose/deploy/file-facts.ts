/** Reads what the conversion needs from the client's disk: secrets, configs and the sources of bind mounts. */
import type { Stats } from 'node:fs';
import { opendir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { FILE_BYTES_MAX, FILE_COUNT_MAX } from '../convert/conversion.js';
import type { FileContent, FileFact, NeededFile } from '../convert/conversion.js';

/** Files and directories together. This also ends a cycle of symbolic links. */
const ENTRIES_MAX = 5 * FILE_COUNT_MAX;

export async function readFileFacts(needed: readonly NeededFile[]): Promise<Map<string, FileFact>> {
  const facts = new Map<string, FileFact>();
  for (const { path: file, read } of needed) {
    const fact = facts.get(file)?.contents ? undefined : await factOf(file, read);
    if (fact) facts.set(file, fact);
  }
  return facts;
}

async function factOf(file: string, read: boolean): Promise<FileFact | undefined> {
  let stats: Stats;
  try {
    stats = await stat(file);
  } catch (error) {
    // A container may mount what the user cannot reach, such as a directory below one that only root can enter.
    return (error as NodeJS.ErrnoException).code === 'EACCES' ? { kind: 'other' } : undefined;
  }
  const kind = stats.isFile() ? 'file' : stats.isDirectory() ? 'directory' : 'other';
  return { kind, contents: read ? await contentsOf(file).catch(() => undefined) : undefined };
}

async function contentsOf(root: string): Promise<FileContent[] | undefined> {
  const contents: FileContent[] = [];
  const entries = [''];
  let bytesLeft = FILE_BYTES_MAX;
  for (const entry of entries) {
    const file = path.join(root, entry);
    const stats = await stat(file);
    if (stats.isDirectory()) {
      for await (const { name } of await opendir(file))
        if (entries.push(path.posix.join(entry, name)) > ENTRIES_MAX) return undefined;
      continue;
    }
    if (!stats.isFile() || stats.size > bytesLeft || contents.length === FILE_COUNT_MAX) return undefined;
    const bytes = await readFile(file);
    bytesLeft -= bytes.length;
    contents.push({ path: entry, bytes, executable: (stats.mode & 0o111) !== 0 });
  }
  return bytesLeft < 0 ? undefined : contents.sort((a, b) => (a.path < b.path ? -1 : 1));
}
