/** Changes the data files of this node's Redis and etcd. The server must be stopped. */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
} from 'node:fs';
import path from 'node:path';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';

const DATA_DIRECTORIES: Readonly<Record<string, string>> = { redis: 'appendonlydir', voter: 'etcd' };
/** The other nodes had all of each copy when it was set aside. These remain for a diagnosis. */
const SET_ASIDE_MAX = 3;
const BLOCK_BYTES = 65_536;

/** Returns the new path, or undefined if the server had no files. */
export function setDataAside(data: string, server: string, nowMs: number): string | undefined {
  const [own, name] = [path.join(data, server), DATA_DIRECTORIES[server]!];
  if (!existsSync(path.join(own, name))) return undefined;
  const prefix = `${name}.set-aside-`;
  const earlier = readdirSync(own).filter((entry) => entry.startsWith(prefix));
  const aside = path.join(own, prefix + new Date(nowMs).toISOString().replaceAll(':', '-'));
  renameDurablySync(path.join(own, name), aside);
  for (const old of earlier.toSorted().slice(0, 1 - SET_ASIDE_MAX))
    rmSync(path.join(own, old), { recursive: true, force: true });
  return aside;
}

/**
 * After a power failure, Redis' log may end in zeros where the file had grown but the data was not yet flushed, and so
 * not acknowledged. Redis accepts an incomplete last command, but not the zeros. Returns how many bytes were removed.
 */
export const trimZeros = (data: string): number =>
  withLastLog(data, (fd, size) => {
    const end = findEndOfData(fd, size);
    ftruncateSync(fd, end);
    fsyncSync(fd);
    return size - end;
  }) ?? 0;

/** Only reads, so Redis may be running. */
export const endsInZeros = (data: string): boolean =>
  withLastLog(data, (fd, size) => findEndOfData(fd, size) < size) ?? false;

function withLastLog<T>(data: string, work: (fd: number, size: number) => T): T | undefined {
  const directory = path.join(data, 'redis', DATA_DIRECTORIES['redis']!);
  const logs = existsSync(directory)
    ? readdirSync(directory).filter((name) => name.endsWith('.incr.aof') && !name.startsWith('temp-'))
    : [];
  const last = logs.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true })).at(-1);
  if (last === undefined) return undefined;
  // The directory's owner could have placed a symlink here, which root would follow.
  const fd = openSync(path.join(directory, last), constants.O_RDWR | constants.O_NOFOLLOW);
  try {
    return work(fd, fstatSync(fd).size);
  } finally {
    closeSync(fd);
  }
}

function findEndOfData(fd: number, size: number): number {
  const block = Buffer.alloc(BLOCK_BYTES);
  for (let end = size; end > 0; end -= BLOCK_BYTES) {
    const start = Math.max(0, end - BLOCK_BYTES);
    const bytes = block.subarray(0, readSync(fd, block, 0, end - start, start));
    const last = bytes.findLastIndex((byte) => byte !== 0);
    if (last >= 0) return start + last + 1;
  }
  return 0;
}
