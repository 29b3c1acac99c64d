/** Finds where the last lines of a CRI log begin, by reading its files backwards. */
import { closeSync, fstatSync, readSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FULL, NEWLINE, STDERR } from '../log-files/cri-text.js';
import { type FilePosition, markOf, openIfPresent } from '../log-files/rotated-file-reader.js';
import type { LogFile } from '../containers/container-runtime.js';
import type { LogEntry } from '../containers/log-lines.js';

/** Longer than any record: runtimes split lines at 16 kB. */
const BLOCK_BYTES = 256 * 1024;
const SPACE = 32;

/** Yields each complete record of a file with the offset of its end, the last one first. */
async function* recordsBackwards(fd: number): AsyncGenerator<Iterable<readonly [record: Buffer, end: number]>> {
  const block = Buffer.allocUnsafe(BLOCK_BYTES);
  for (let end = fstatSync(fd).size; end > 0; await nextTurn()) {
    const start = Math.max(0, end - BLOCK_BYTES);
    const bytes = block.subarray(0, readSync(fd, block, 0, end - start, start));
    const first = start === 0 ? 0 : bytes.indexOf(NEWLINE) + 1;
    yield (function* () {
      for (let last = bytes.lastIndexOf(NEWLINE) + 1; last > first;) {
        const from = last < 2 ? 0 : bytes.lastIndexOf(NEWLINE, last - 2) + 1;
        yield [bytes.subarray(from, last), start + last] as const;
        last = from;
      }
    })();
    end = first < bytes.length ? start + first : start;
  }
}

/** Returns undefined if the log has no more than `lines` lines of the wanted streams. */
export async function findTailStart(
  file: LogFile,
  lines: number,
  isWanted: (source: LogEntry['source']) => boolean,
): Promise<FilePosition | undefined> {
  let seen = 0;
  for (let n = 0; n <= file.rotatedMax; n++) {
    const fd = openIfPresent(n === 0 ? file.path : `${file.path}.${n}`);
    if (fd === undefined) continue;
    try {
      for await (const records of recordsBackwards(fd))
        for (const [record, offset] of records) {
          const stream = record.indexOf(SPACE) + 1;
          if (!isWanted(record[stream + 'std'.length] === STDERR ? 'stderr' : 'stdout')) continue;
          // The last line counts even if it is unfinished.
          if ((seen === 0 || record[stream + 'stdout '.length] === FULL) && ++seen > lines)
            return { inode: String(fstatSync(fd, { bigint: true }).ino), offset, mark: markOf(fd, offset) };
        }
    } finally {
      closeSync(fd);
    }
  }
  return undefined;
}
