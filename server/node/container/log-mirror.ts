/**
 * Copies the control plane's log and events into the node's container, whose log archive serves them to `troupe logs`.
 * The container keeps the position, so a restart neither repeats nor skips lines.
 */
import { appendFileSync, closeSync, openSync, readSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { eventLogFile, excessEventLogFile } from '../../process/event-log.js';
import { rotateLog } from '../../process/log-rotation.js';
import { tryReadJson } from '../../../runtime/process/try-read.js';

interface LogCursor {
  readonly inode: string;
  readonly offset: number;
}

export type LogCursors = Readonly<Record<string, LogCursor>>;

export interface LogPiece {
  /** Relative to the data directory. The container appends files of the same base name to one. */
  readonly name: string;
  /** Whole lines, unless one exceeds the size of a piece. */
  readonly bytes: Uint8Array;
  readonly next: LogCursor;
}

const MIRRORED = ['troupe.log', eventLogFile, excessEventLogFile];
const PIECE_BYTES_MAX = 1_024 * 1_024;
const CURSORS_FILE = 'mirrored-logs.json';

/** Returns what has been written since the cursors. A file that was rotated meanwhile is finished first. */
export function readLogPieces(directory: string, cursors: LogCursors, names: readonly string[] = MIRRORED): LogPiece[] {
  return names.flatMap((name) => {
    const [file, cursor] = [path.join(directory, name), cursors[name]];
    const [rotated, current] = [`${file}.1`, file].map((candidate) => {
      const stats = statSync(candidate, { throwIfNoEntry: false, bigint: true });
      if (!stats?.isFile()) return undefined;
      const [inode, size] = [String(stats.ino), Number(stats.size)];
      const isSame = inode === cursor?.inode && cursor.offset <= size;
      return { file: candidate, inode, size, isSame, offset: isSame ? cursor.offset : 0 };
    });
    const source = rotated?.isSame && rotated.offset < rotated.size ? rotated : current;
    if (!source || source.offset === source.size) return [];
    const bytes = readLines(source.file, source.offset, source.size);
    return [{ name, bytes, next: { inode: source.inode, offset: source.offset + bytes.length } }];
  });
}

function readLines(file: string, offset: number, size: number): Buffer {
  const buffer = Buffer.alloc(Math.min(size - offset, PIECE_BYTES_MAX));
  const descriptor = openSync(file, 'r');
  try {
    const bytes = buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, offset));
    return bytes.subarray(0, bytes.lastIndexOf('\n') + 1 || bytes.length);
  } finally {
    closeSync(descriptor);
  }
}

/** The container's side. */
export class LogMirror {
  #cursors: LogCursors = {};

  constructor(private readonly directory: string) {
    this.#cursors = tryReadJson<LogCursors>(path.join(directory, CURSORS_FILE)) ?? this.#cursors;
  }

  /** Returns the cursors for the next read. If the disk is full, they stay where they were. */
  append(pieces: readonly LogPiece[]): LogCursors {
    try {
      for (const { name, bytes, next } of pieces) {
        const file = path.join(this.directory, path.basename(name));
        rotateLog(file);
        appendFileSync(file, bytes, { mode: 0o600 });
        this.#cursors = { ...this.#cursors, [name]: next };
        writeFileSync(path.join(this.directory, CURSORS_FILE), JSON.stringify(this.#cursors), { mode: 0o600 });
      }
    } catch {
      // The next poll brings the same lines.
    }
    return this.#cursors;
  }
}
