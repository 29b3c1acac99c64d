/** Reads objects from YAML or JSON files, directories or stdin, as kubectl does. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { readDocuments } from '../../schemas/encoding/yaml/read-documents.js';
import { commandText } from './command-line.js';
import type { ApiObject } from '../../client/session.js';
import { unpackItems } from '../../client/unpack-items.js';
import { stderr } from './terminal.js';
import { shellWord } from '../../schemas/text/shell-word.js';

/** Returns the objects in file and document order, with lists flattened. Throws an Error that names the file. */
export async function readManifests(files: readonly string[]): Promise<ApiObject[]> {
  // A synchronous read fails with EAGAIN if the pipe's writer is slower than this process's start.
  const input = files.includes('-') ? await buffer(process.stdin) : undefined;
  return files.flatMap((file) =>
    file === '-' ? objectsIn(input!, 'stdin') : pathsOf(file).flatMap((found) => objectsIn(readFileSync(found), found)),
  );
}

/** npm runs scripts in the package directory, so a relative path is first resolved against the user's (INIT_CWD). */
export function pathsOf(file: string): string[] {
  if (/^https?:\/\//.test(file))
    throw new Error(
      `error: the built-in client cannot read URLs; use: curl -fsSL ${shellWord(file)} | ${commandText('k', 'apply -f -')}`,
    );
  const found = [path.resolve(process.env['INIT_CWD'] ?? '.', file), path.resolve(file)].find((candidate) =>
    existsSync(candidate),
  );
  if (!found) throw new Error(`error: the path "${file}" does not exist`);
  if (!statSync(found).isDirectory()) return [found];
  const names = readdirSync(found).filter((name) => /\.(ya?ml|json)$/i.test(name));
  return names.sort().map((name) => path.join(found, name));
}

function objectsIn(bytes: Uint8Array, file: string): ApiObject[] {
  return parseManifest(bytes, file).flatMap(({ value, duplicates }) => {
    // For a duplicate key the last value wins, as in kubectl, which prints no warning.
    for (const duplicate of duplicates) stderr.line(`Warning: ${file}: ${duplicate}`);
    return unpackItems(value, (message) => new Error(`error: ${file}: ${message}`));
  });
}

export function parseManifest(bytes: Uint8Array, file: string) {
  try {
    return readDocuments(bytes);
  } catch (error) {
    throw new Error(`error: error parsing ${file}: ${(error as Error).message}`, { cause: error });
  }
}
