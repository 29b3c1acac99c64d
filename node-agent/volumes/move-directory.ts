/** Renames a directory that may belong to any user, as root. */
import { renameSync, symlinkSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';

export interface MoveTask {
  readonly from: string;
  readonly to: string;
  /** `from` becomes a symlink to `to`. */
  readonly leavesLink?: boolean;
}

/** Does nothing if `to` has files. Fails between file systems. The move is on disk afterwards. */
export async function moveDirectory({ from, to, leavesLink }: MoveTask): Promise<void> {
  try {
    renameSync(from, to);
  } catch (error) {
    if (['ENOTEMPTY', 'EEXIST'].includes((error as NodeJS.ErrnoException).code ?? '')) return;
    throw error;
  }
  if (leavesLink) symlinkSync(to, from);
  for (const path of [to, from]) {
    await using parent = await open(dirname(path));
    await parent.sync();
  }
}
