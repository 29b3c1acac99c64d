/** Troupe as one file that runs where there are a shell, tar and gzip. */
import { type Source, layProgram } from './program-tree.js';
import { makeScriptArchive } from './script-archive.js';

/** Resolves when the file is there. `folder` is empty, and is filled. */
export async function makeSingleFile(source: Source, folder: string, file: string): Promise<void> {
  await layProgram(source, folder);
  await makeScriptArchive({ script: 'single-file.sh', isPacked: true }, source, folder, file);
}
