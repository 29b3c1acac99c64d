/**
 * Records the highest store generation used in a data directory, in a file next to the store. A restored backup lacks
 * the generations that came after it, and none may be reused.
 */
import { writeFileAtomicSync } from '../process/atomic-file.js';
import { tryReadText } from '../process/try-read.js';

/** Returns the recorded generation, or 0 if there is none. */
export function readSeenGeneration(file: string | undefined): number {
  if (file === undefined) return 0;
  return Number.parseInt(tryReadText(file), 10) || 0;
}

/**
 * Records a generation. If the write fails, generations still differ by the clock, which advances them once per minute.
 */
export function writeSeenGeneration(file: string | undefined, generation: number): void {
  if (file === undefined) return;
  try {
    writeFileAtomicSync(file, `${generation}\n`, 0o644);
  } catch {
    // Best effort.
  }
}
