/** How much is in folders. That takes a look at every file, so it is asked only where somebody has to know. */
import { execFile } from 'node:child_process';

const LOOK_MS_MAX = 60_000;

/** Path → bytes, or files and folders with `countsInodes`. What can't be read is left out, or counts for nothing. */
export function folderSizes(paths: readonly string[], countsInodes: boolean): Promise<ReadonlyMap<string, number>> {
  const flags = countsInodes ? ['-sx', '--inodes'] : ['-skx'];
  return new Promise((resolve) => {
    execFile('du', [...flags, '--', ...paths], { timeout: LOOK_MS_MAX }, (_error, output) => {
      const lines = output.split('\n').map((line) => line.split('\t', 2));
      resolve(new Map(lines.map(([size, path = '']) => [path, Number(size) * (countsInodes ? 1 : 1_024)])));
    });
  });
}
