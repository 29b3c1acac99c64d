/**
 * Notices that a running cluster's data directory was deleted. Its open store would go on acknowledging writes that no
 * start can read, and no command could find the process.
 */
import { closeSync, existsSync, fstatSync, openSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import { displayPath } from '../process/command-line.js';
import { visibleCluster } from '../process/run-file.js';
import { stderr } from '../process/terminal.js';

/** A check is one system call. */
const CHECK_INTERVAL_MS = 1_000;

/** Call it once the run file is written. It ignores a directory that was moved, or has lost only one of its files. */
export function onDirectoryDeleted(dataDirectory: string, clock: Clock, onDeleted: () => void): void {
  // A file tells more than the directory, which survives if it is a mount point or has one.
  const idFile = path.join(dataDirectory, 'cluster-id');
  const descriptor = openSync(existsSync(idFile) ? idFile : dataDirectory, 'r');
  function check(): void {
    if (hasLinks(descriptor) || visibleCluster(dataDirectory)?.pid === process.pid) {
      clock.after(CHECK_INTERVAL_MS, check);
      return;
    }
    closeSync(descriptor);
    onDeleted();
  }
  check();
}

/** A failing disk or file server is no deletion. */
function hasLinks(descriptor: number): boolean {
  try {
    return fstatSync(descriptor).nlink > 0;
  } catch {
    return true;
  }
}

/** The exit is immediate, because a graceful stop would write into the directory of the next cluster. */
export function exitIfDirectoryIsDeleted(dataDirectory: string, clock: Clock): void {
  const shown = displayPath(dataDirectory);
  onDirectoryDeleted(dataDirectory, clock, () => {
    stderr.line(`troupe: the data directory ${shown} was deleted, so the cluster stops; its containers keep running`);
    process.exit(1);
  });
}
