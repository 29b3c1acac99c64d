/**
 * The archive of Troupe's files in a package: one line of JSON with their paths and sizes, then their contents. It
 * cannot express links, devices or modes.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

type Index = readonly (readonly [path: string, bytes: number])[];

/** No segment may start with a dot, which excludes `..` and Node's compile cache. Node.js is a part of its own. */
const isProgramFile = (name: string): boolean => name !== 'node' && /^\w[\w.-]*(\/\w[\w.-]*)*$/.test(name);

/** `directory` is that of an installed version. */
export function packProgram(directory: string): Buffer {
  const names = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.relative(directory, path.join(entry.parentPath, entry.name)))
    .filter(isProgramFile)
    .toSorted();
  const contents = names.map((name) => readFileSync(path.join(directory, name)));
  const index: Index = names.map((name, at) => [name, contents[at]!.length]);
  return Buffer.concat([Buffer.from(`${JSON.stringify(index)}\n`), ...contents]);
}

/** `directory` must be empty. Throws one line, and writes nothing, if the index is invalid. */
export function unpackProgram(archive: Buffer, directory: string): void {
  let offset = archive.indexOf('\n') + 1;
  const index: Index = JSON.parse(archive.toString('utf8', 0, offset));
  const invalid = index.find(([name, bytes]) => !isProgramFile(name) || !Number.isInteger(bytes) || bytes < 0);
  if (invalid) throw new Error(`the package has an invalid entry: ${JSON.stringify(invalid)}`);
  if (index.reduce((sum, [, bytes]) => sum + bytes, offset) !== archive.length)
    throw new Error("the package's entries do not match its size");
  for (const [name, bytes] of index) {
    const file = path.join(directory, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, archive.subarray(offset, offset + bytes), { flag: 'wx' });
    offset += bytes;
  }
}
