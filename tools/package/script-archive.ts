/** A shell script that has a folder's files behind it, and so is one file for its users. */
import { chmodSync, createReadStream, createWriteStream, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip } from 'node:zlib';
import type { Source } from './program-tree.js';
import { archive, hashOf, seal } from './seal.js';

/** `script` is in deploy/, and finds what is behind it from its line @LINE@ on. */
export async function makeScriptArchive(
  { script, isPacked }: { readonly script: string; readonly isPacked: boolean },
  source: Source,
  folder: string,
  file: string,
): Promise<void> {
  await seal(folder, source);
  const behind = `${file}.tar`;
  await archive(folder, behind);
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
