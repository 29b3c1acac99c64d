/** Unpacks what a container sends. It never writes through a link, or outside the destination. */
import { randomUUID } from 'node:crypto';
import { link, lstat, mkdir, rename, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { TarEntry } from './read-tar.js';

/** `root` is the name that was requested, or `.` for a directory's content. It becomes `destination`. */
export async function extractUntrusted(
  entries: AsyncIterable<TarEntry>,
  root: string,
  destination: string,
  warn: (line: string) => void,
): Promise<void> {
  const locate = async (name: string): Promise<string> => {
    const parts = name.split('/').filter((part) => part !== '' && part !== '.');
    const isRequested = root === '.' || parts.shift() === root;
    if (!isRequested || parts.some((part) => part === '..' || part.includes(path.sep)))
      throw new Error(`the container sent ${name}, which is outside the requested path`);
    let located = destination;
    for (const part of parts) {
      await requireDirectory(located);
      located = path.join(located, part);
    }
    return located;
  };
  for await (const entry of entries) {
    const { kind, name, target, content, modifiedSeconds } = entry;
    const [file, mode] = [await locate(name), entry.mode & 0o777];
    // The next copy to the same destination would follow it.
    if (kind === 'symlink' && file === destination) throw new Error(`${root} is a link: copy ${target} instead`);
    if (kind === 'other') warn(`skipped ${name}, which is a device, a pipe or a socket`);
    else if (kind === 'symlink') await replace(file, (draft) => symlink(target, draft));
    else if (kind === 'directory') {
      await mkdir(file, { mode: mode | 0o700 }).catch((error: NodeJS.ErrnoException) =>
        error.code === 'EEXIST' ? requireDirectory(file) : Promise.reject(error),
      );
    } else if (kind === 'link') {
      const original = await locate(target);
      if (!(await lstat(original)).isFile()) throw new Error(`${name} is a hard link to something that is not a file`);
      await replace(file, (draft) => link(original, draft));
    } else {
      await replace(file, async (draft) => {
        await writeFile(draft, content, { flag: 'wx', mode });
        await utimes(draft, modifiedSeconds, modifiedSeconds);
      });
    }
  }
}

async function requireDirectory(file: string): Promise<void> {
  if (!(await lstat(file)).isDirectory()) throw new Error(`${file} is not a directory`);
}

/** A rename replaces a link instead of following it, fails for a directory, and leaves no partial file. */
async function replace(file: string, create: (draft: string) => Promise<void>): Promise<void> {
  const existing = await lstat(file).catch(() => undefined);
  if (existing && !existing.isFile() && !existing.isSymbolicLink()) throw new Error(`${file} exists and is not a file`);
  const draft = path.join(path.dirname(file), `.troupe-cp-${randomUUID()}`);
  try {
    await create(draft);
    await rename(draft, file);
  } finally {
    await rm(draft, { force: true });
  }
}
