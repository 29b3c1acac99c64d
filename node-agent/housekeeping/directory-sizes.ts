/** Measures directory sizes. This visits every file, so it is done only on demand. */
import { execFile } from 'node:child_process';

const TIMEOUT_MS = 60_000;

/**
 * Returns each path's size in bytes, or its number of inodes with `countsInodes`. Unreadable paths are omitted or count
 * as zero.
 */
export function measureDirectories(
  paths: readonly string[],
  countsInodes: boolean,
): Promise<ReadonlyMap<string, number>> {
  const flags = countsInodes ? ['-sx', '--inodes'] : ['-skx'];
  return new Promise((resolve) => {
    execFile('du', [...flags, '--', ...paths], { timeout: TIMEOUT_MS }, (_error, output) => {
      const lines = output.split('\n').map((line) => line.split('\t', 2));
      resolve(new Map(lines.map(([size, path = '']) => [path, Number(size) * (countsInodes ? 1 : 1_024)])));
    });
  });
}
