/** Measures directory sizes. This visits every file, so it is done only on demand. */
import { type ProgramError, runProgram } from '../../runtime/programs/run-program.js';

const TIMEOUT_MS = 60_000;

/**
 * Returns each path's size in bytes, or its number of inodes with `countsInodes`. Unreadable paths are omitted or count
 * as zero.
 */
export async function measureDirectories(
  paths: readonly string[],
  countsInodes: boolean,
): Promise<ReadonlyMap<string, number>> {
  const flags = countsInodes ? ['-sx', '--inodes'] : ['-skx'];
  const output = await runProgram('du', [...flags, '--', ...paths], { deadlineMs: TIMEOUT_MS }).catch(
    ({ stdout }: ProgramError) => stdout,
  );
  const lines = output.split('\n').map((line) => line.split('\t', 2));
  return new Map(lines.map(([size, path = '']) => [path, Number(size) * (countsInodes ? 1 : 1_024)]));
}
