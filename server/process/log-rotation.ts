/** Bounds Troupe's own log files: a full `x.log` becomes `x.log.1`, and the oldest file is deleted. */
import { copyFileSync, existsSync, lstatSync, renameSync, truncateSync } from 'node:fs';

export interface LogLimits {
  readonly bytesMax: number;
  readonly oldFilesMax: number;
}

export const ownLogLimits: LogLimits = { bytesMax: 10 * 1024 * 1024, oldFilesMax: 3 };
const CHECK_EVERY_MS = 30_000;

/** False for symlinks and devices, which the administrator manages. */
function isFull(file: string, { bytesMax }: LogLimits): boolean {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  return stats?.isFile() === true && stats.size >= bytesMax;
}

function shiftOldFiles(file: string, { oldFilesMax }: LogLimits): void {
  for (let n = oldFilesMax - 1; n >= 1; n--)
    if (existsSync(`${file}.${n}`)) renameSync(`${file}.${n}`, `${file}.${n + 1}`);
}

/** For a file that is opened by name for each line. Never throws: the next line tries again. */
export function rotateLog(file: string, limits = ownLogLimits): void {
  try {
    if (!isFull(file, limits)) return;
    shiftOldFiles(file, limits);
    renameSync(file, `${file}.1`);
  } catch {
    // Another process rotated the file first, or the directory is read-only.
  }
}

/**
 * For a file that a process holds open in append mode as its standard output: it is copied and truncated, so a line
 * that is written in between is lost. Never throws.
 */
export function rotateOutput(file: string, limits = ownLogLimits): void {
  try {
    if (!isFull(file, limits)) return;
    shiftOldFiles(file, limits);
    try {
      copyFileSync(file, `${file}.1`);
    } finally {
      truncateSync(file); // Even if the disk has no room for the copy.
    }
  } catch {
    // The next check tries again.
  }
}

/** Checks these files periodically, for as long as the process runs. */
export function keepOutputRotated(files: readonly string[]): void {
  setInterval(() => {
    for (const file of files) rotateOutput(file);
  }, CHECK_EVERY_MS).unref();
}
