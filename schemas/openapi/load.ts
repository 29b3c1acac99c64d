/**
 * Reads the files that the build step (generate.ts) wrote. They are part of the program, so this does not use a port.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

let folder = join(fileURLToPath(new URL('.', import.meta.url)), 'generated');

/** Overrides the default directory, `generated/` next to this module. Call it before anything is loaded. */
export function setGeneratedFolder(path: string): void {
  folder = path;
}

/** Throws an error with the fix if the build step has not run. */
export function loadArtefact(name: string): Buffer {
  try {
    return readFileSync(join(folder, name));
  } catch (error) {
    throw new Error(`failed to read ${join(folder, name)}: run "npm run build" to generate it`, {
      cause: error,
    });
  }
}
