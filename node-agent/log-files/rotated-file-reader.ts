/**
 * Reads a log file across its rotations. It opens each file as soon as it appears and holds it until it has been read,
 * so the writer may delete it meanwhile.
 */
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { NEWLINE } from './cri-text.js';
import type { LogFile } from '../containers/container-runtime.js';

/** A place in a file, which can be found again after a restart. */
export interface FilePosition {
  readonly inode: string;
  readonly offset: number;
  /** A checksum of the bytes before the offset, because file systems reuse inode numbers. */
  readonly mark: number;
}

interface HeldFile {
  readonly fd: number;
  readonly inode: bigint;
  /** One or more files before this one were deleted unread. */
  followsGap: boolean;
}

export interface Chunk {
  /** Whole lines. Valid until the next read of any reader. */
  readonly lines: Buffer;
  readonly followsGap: boolean;
  readonly startsFile: boolean;
}

/** Holds Docker's longest line, which is 16 KiB of escaped control characters. */
const buffer = Buffer.allocUnsafeSlow(256 * 1024);
const MARK_BYTES = 256;
/** Bounds the disk space of deleted files that a container holds if it writes faster than the archive reads. */
const HELD_FILES_MAX = 20;

export class RotatedFileReader {
  /** Oldest first. */
  #files: HeldFile[] = [];
  #offset = 0;
  #previousEnd: FilePosition | undefined;
  /** The size of the newest file when it was last checked. */
  #newestBytes = 0;
  /** The reader continues exactly at the position that it was given. */
  readonly hasResumed: boolean;

  constructor(
    private readonly file: LogFile,
    position: FilePosition | undefined,
  ) {
    const found = this.#openNewFiles();
    const isThere = ({ fd, inode }: HeldFile) =>
      String(inode) === position?.inode && markOf(fd, position.offset) === position.mark;
    const index = found.files.findIndex(isThere);
    this.hasResumed = position ? index >= 0 : found.files.length <= file.rotatedMax;
    for (const { fd } of found.files.splice(0, Math.max(index, 0))) closeSync(fd);
    this.#files = found.files;
    if (index >= 0) this.#offset = position!.offset;
    this.refresh();
  }

  get exists(): boolean {
    return this.#files.length > 0;
  }

  /** The start of a file has no bytes to check, so it is given as the end of the file before. */
  get position(): FilePosition | undefined {
    const [current] = this.#files;
    if (!current || this.#offset === 0) return this.#previousEnd;
    return { inode: String(current.inode), offset: this.#offset, mark: markOf(current.fd, this.#offset) };
  }

  /** Looks for new data and new files. Returns whether there may be something to read. */
  refresh(): boolean {
    const stats = statSync(this.file.path, { bigint: true, throwIfNoEntry: false });
    if (stats && stats.ino !== this.#files.at(-1)?.inode) this.#addNewFiles();
    const newest = this.#files.at(-1);
    if (!newest) return false;
    this.#newestBytes = stats?.ino === newest.inode ? Number(stats.size) : fstatSync(newest.fd).size;
    if (this.#files.length === 1 && this.#newestBytes < this.#offset) {
      this.#offset = 0; // Somebody has truncated the file to free space.
      newest.followsGap = true;
    }
    return this.#files.length > 1 || this.#newestBytes > this.#offset;
  }

  /** Returns the next lines, or only one with `isSingle`. Returns undefined at the end of the newest file. */
  read(isSingle: boolean): Chunk | undefined {
    for (let current = this.#files[0]; current; current = this.#files[0]) {
      const bytes = buffer.subarray(0, readSync(current.fd, buffer, 0, buffer.length, this.#offset));
      const end = (isSingle ? bytes.indexOf(NEWLINE) : bytes.lastIndexOf(NEWLINE)) + 1;
      if (end > 0) {
        const chunk = { lines: bytes.subarray(0, end), followsGap: current.followsGap, startsFile: this.#offset === 0 };
        current.followsGap = false;
        this.#offset += end;
        return chunk;
      }
      if (bytes.length === buffer.length)
        this.#offset += bytes.length; // The rest of this line will be invalid.
      else if (this.#files.length === 1) return undefined;
      else this.#closeOldest();
    }
    return undefined;
  }

  close(): void {
    for (const { fd } of this.#files.splice(0)) closeSync(fd);
  }

  #closeOldest(): void {
    this.#previousEnd = this.position;
    const { fd, followsGap } = this.#files.shift()!;
    closeSync(fd);
    this.#offset = 0;
    this.#files[0]!.followsGap ||= followsGap;
  }

  #addNewFiles(): void {
    const { files, reachesKnown } = this.#openNewFiles();
    if (files[0] && this.exists && !reachesKnown) files[0].followsGap = true;
    this.#files.push(...files);
    while (this.#files.length > HELD_FILES_MAX) {
      this.#closeOldest();
      this.#files[0]!.followsGap = true;
    }
  }

  /** Goes from the newest name to the oldest, as a rotation moves the files, so that it misses none. */
  #openNewFiles(): { files: HeldFile[]; reachesKnown: boolean } {
    const files: HeldFile[] = [];
    try {
      for (let n = 0; n <= this.file.rotatedMax; n++) {
        const fd = openIfPresent(n === 0 ? this.file.path : `${this.file.path}.${n}`);
        if (fd === undefined) continue;
        const inode = fstatSync(fd, { bigint: true }).ino;
        const reachesKnown = this.#files.some((known) => known.inode === inode);
        if (reachesKnown || files.some((other) => other.inode === inode)) closeSync(fd);
        else files.unshift({ fd, inode, followsGap: false });
        if (reachesKnown) return { files, reachesKnown };
      }
    } catch (error) {
      for (const { fd } of files) closeSync(fd);
      throw error;
    }
    return { files, reachesKnown: false };
  }
}

export function openIfPresent(file: string): number | undefined {
  try {
    return openSync(file, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

export function markOf(fd: number, offset: number): number {
  const bytes = Buffer.alloc(Math.min(MARK_BYTES, offset));
  return crc32(bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, offset - bytes.length)));
}
