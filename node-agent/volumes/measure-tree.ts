/**
 * Measures a directory tree with GNU find, at the lowest CPU priority, from which Linux also derives the priority of
 * its I/O. find follows no symlink, even one that replaces a directory meanwhile, and leaves out other file systems.
 */
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type { StartAsRoot } from '../../runtime/process/root-process.js';
import { startDetached } from '../../runtime/programs/root-script.js';
import type { DiskAmount } from '../../schemas/messages/volume-usage.js';

/** Rejects with the cause, and never returns a partial sum. */
export type MeasureTree = (path: string, signal: AbortSignal) => Promise<DiskAmount>;

const BLOCK_BYTES = 512;
const DENIED = 'Permission denied';
const VANISHED = 'No such file or directory';
/** Each line has an entry's depth, type, links and blocks. The top directory comes last, and so marks the end. */
const FIND_OPTIONS = ['-depth', '-xdev', '-ignore_readdir_race', '-printf', '%d %y %n %b\\n'];

/** `startAsRoot` is for an agent without root. It starts a container, so it is used only where it is needed. */
export const createTreeMeasurer =
  (startAsRoot?: StartAsRoot): MeasureTree =>
  (path, signal) =>
    runFind(startDetached, path, signal).catch((error: Error) => {
      if (!startAsRoot || error.message !== DENIED) throw error;
      return runFind(startAsRoot, path, signal);
    });

async function runFind(start: StartAsRoot, path: string, signal: AbortSignal): Promise<DiskAmount> {
  signal.throwIfAborted();
  const find = await start(['nice', '-n', '19', 'find', path, ...FIND_OPTIONS]);
  const kill = (): void => find.kill();
  signal.addEventListener('abort', kill);
  try {
    if (signal.aborted) kill();
    const [amount, failure] = await Promise.all([sumEntries(find.stdout), readFailure(find.stderr)]);
    signal.throwIfAborted();
    if (failure || !amount) throw new Error(failure ?? 'find did not finish');
    return amount;
  } finally {
    signal.removeEventListener('abort', kill);
    find.stdin.destroy();
  }
}

/** Each name of a file counts as its share of the blocks, so that hard links need no memory. */
async function sumEntries(output: Readable): Promise<DiskAmount | undefined> {
  let [blocks, files, isComplete, rest] = [0, 0, false, ''];
  for await (const chunk of output) {
    const lines = `${rest}${chunk}`.split('\n');
    rest = lines.pop()!;
    for (const line of lines) {
      const [depth, type, links, size] = line.split(' ');
      blocks += Number(size) / (type === 'd' ? 1 : Math.max(1, Number(links)));
      files++;
      isComplete = depth === '0';
    }
  }
  return isComplete ? { bytes: Math.round(blocks * BLOCK_BYTES), files } : undefined;
}

/** Returns the first cause, without the file's name, which is a user's data. Files may vanish during the walk. */
async function readFailure(errors: Readable): Promise<string | undefined> {
  let failure: string | undefined;
  for await (const line of createInterface({ input: errors })) {
    const cause = line.split(': ').at(-1);
    if (cause !== VANISHED) failure ??= cause;
  }
  return failure;
}
