/** Builds Troupe as a single executable file, which needs only a shell, tar, gzip and libatomic. */
import { type Source, stageRuntimeFiles } from './runtime-files.js';
import { makeScriptArchive } from './script-archive.js';

/** Builds the executable at `file`. `directory` is an empty staging directory. */
export async function makeSingleFile(source: Source, directory: string, file: string): Promise<void> {
  await stageRuntimeFiles(source, directory);
  await makeScriptArchive({ script: 'single-file.sh', isPacked: true }, source, directory, file);
}
