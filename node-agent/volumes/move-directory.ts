/** Renames a directory that may belong to any user, as root. */
import { existsSync, readdirSync, renameSync, symlinkSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { runProgram } from '../../runtime/programs/run-program.js';

export interface MoveTask {
  readonly from: string;
  readonly to: string;
  /** `from` becomes a symlink to `to`. */
  readonly leavesLink?: boolean;
  /** It cannot be copied, so it stays if `to` is on another file system. */
  readonly isInUse?: boolean;
}

/** Does nothing if `to` has files. The move is on disk afterwards. */
export async function moveDirectory({ from, to, leavesLink, isInUse }: MoveTask): Promise<void> {
  try {
    renameSync(from, to);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOTEMPTY' || code === 'EEXIST') return;
    if (code !== 'EXDEV') throw error;
    if (isInUse || (existsSync(to) && readdirSync(to).length > 0)) return;
    await moveByCopying(from, to);
  }
  if (leavesLink) symlinkSync(to, from);
  for (const path of [to, from]) {
    await using parent = await open(dirname(path));
    await parent.sync();
  }
}

/** `to` appears only when it is complete. */
async function moveByCopying(from: string, to: string): Promise<void> {
  const copy = join(dirname(to), `.copy-${basename(to)}`);
  await rm(copy, { recursive: true, force: true });
  try {
    await runProgram('cp', ['-a', from, copy]);
    await runProgram('sync', ['-f', copy]);
    await moveDirectory({ from: copy, to });
    if (existsSync(copy)) throw new Error(`${to} was written to while ${from} was copied`);
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
  await rm(from, { recursive: true });
}
