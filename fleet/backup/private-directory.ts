import { mkdtempSync } from 'node:fs';
import path from 'node:path';

/** Creates a temporary directory with mode 0700 next to `file`. */
export function createPrivateDirectory(file: string): string {
  try {
    return mkdtempSync(`${file}.`);
  } catch (error) {
    throw new Error(`failed to create a file in ${path.dirname(file)}: ${(error as Error).message}`);
  }
}
