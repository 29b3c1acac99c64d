/** Builds a self-extracting archive: a shell script with a directory's files appended. */
import { chmodSync, createReadStream, createWriteStream, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';
import type { Source } from './runtime-files.js';
import { archive, hashOf, seal } from './seal.js';

/** `script` is a file in deploy/. The appended archive starts at the line that replaces its @LINE@ placeholder. */
export async function makeScriptArchive(
  { script, isPacked }: { readonly script: string; readonly isPacked: boolean },
  source: Source,
  directory: string,
  file: string,
): Promise<void> {
  await seal(directory, source);
  const behind = `${file}.tar`;
  await archive(directory, behind);
  const text = readFileSync(path.join(source.root, 'deploy', script), 'utf8');
  const values: Readonly<Record<string, string>> = {
    CONTENT: (await hashOf(behind)).slice(0, 16),
    LINE: String(text.split('\n').length),
  };
  const filled = text.replaceAll(/@(\w+)@/g, (_, name) => values[name]!);
  writeFileSync(file, filled);
  const packing = isPacked ? createGzip({ level: constants.Z_BEST_COMPRESSION }) : new PassThrough();
  await pipeline(createReadStream(behind), packing, createWriteStream(file, { flags: 'a' }));
  rmSync(behind);
  chmodSync(file, 0o755);
}
