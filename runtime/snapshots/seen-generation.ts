/**
 * The highest store generation that was begun in a data folder, in a file beside the store: a backup that takes the store's place knows nothing of the generations that came after it,
 * and none may be given out twice.
 */
import { readFileSync } from 'node:fs';
import { writeFileAtomicSync } from '../process/atomic-file.js';

/** 0 where none is known. */
export function seenGeneration(file: string | undefined): number {
  if (file === undefined) return 0;
  try {
    return Number.parseInt(readFileSync(file, 'utf8'), 10) || 0;
  } catch {
    return 0;
  }
}

/** Where it can't be written, only the time keeps generations apart: they differ from one minute to the next. */
export function noteGeneration(file: string | undefined, generation: number): void {
  if (file === undefined) return;
  try {
    writeFileAtomicSync(file, `${generation}\n`, 0o644);
  } catch {
    // As the comment above says.
  }
}
