/**
 * Reads the files that the build step (generate.ts) wrote. They are part of the program, so this does not use a port.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

let directory = join(fileURLToPath(new URL('.', import.meta.url)), 'generated');

/** Overrides the default directory, `generated/` next to this module. Call it before anything is loaded. */
export function setGeneratedDirectory(path: string): void {
  directory = path;
}

/** Throws an error with the fix if the build step has not run. */
export function loadArtifact(name: string): Buffer {
  try {
    return readFileSync(join(directory, name));
  } catch (error) {
    throw new Error(`failed to read ${join(directory, name)}: run "npm run build" to generate it`, {
      cause: error,
    });
  }
}
