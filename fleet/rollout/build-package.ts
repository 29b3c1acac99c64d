/** Makes the running version of Troupe into a package for workers, on a control-plane node. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { isSelfContainedNode } from '../../runtime/process/self-contained-node.js';
import { release } from '../../schemas/release.js';
import { InstalledVersions } from '../versions/installed-versions.js';
import { type PackageManifest, type PackagePart, partFile } from './package-manifest.js';
import { packProgram } from './program-archive.js';

/** Values of `process.arch` by the `e_machine` field of an ELF header. */
const ARCHITECTURES: Readonly<Record<number, string>> = { 62: 'x64', 183: 'arm64' };

/**
 * Stores the parts in the data directory. `nodeBinary` is Node.js for another architecture. The running Node.js is left
 * out if workers could not run a copy of it. Throws one line.
 */
export function buildPackage(
  data: string,
  rollout: Pick<PackageManifest, 'id' | 'timeoutMs' | 'allowsDowngrade'>,
  nodeBinary?: string,
): PackageManifest {
  const other = nodeBinary === undefined ? {} : readNodeBinary(nodeBinary);
  const store = (content: Buffer): PackagePart => {
    const packed = gzipSync(content);
    const part = { sha256: hash('sha256', packed), bytes: packed.length, unpackedBytes: content.length };
    const file = partFile(data, rollout.id, part);
    ensureDirectory(path.dirname(file), 0o700);
    writeFileAtomicSync(file, packed, 0o600);
    return part;
  };
  const versions = new InstalledVersions(data);
  const name = versions.installRunningVersion();
  const own = isSelfContainedNode() ? { [process.arch]: readFileSync(process.execPath) } : {};
  const binaries = Object.entries({ ...own, ...other });
  return {
    ...rollout,
    name,
    release,
    program: store(packProgram(versions.directoryOf(name))),
    nodeVersion: process.version,
    node: Object.fromEntries(binaries.map(([architecture, binary]) => [architecture, store(binary)])),
  };
}

function readNodeBinary(file: string): Readonly<Record<string, Buffer>> {
  const binary = readFileSync(file);
  const isNode = binary.toString('latin1', 0, 4) === '\x7fELF' && binary.includes(`/${process.version}/`);
  const architecture = isNode ? ARCHITECTURES[binary.readUInt16LE(18)] : undefined;
  if (architecture === undefined)
    throw new Error(`${file} is not the binary of Node.js ${process.version} for Linux on x64 or arm64`);
  return { [architecture]: binary };
}
