/** Downloads a package whose manifest has been verified, and adds it to this machine's installed versions. */
import { createReadStream, createWriteStream, readFileSync, rmSync, statfsSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip, gunzipSync } from 'node:zlib';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { InstalledVersions, linkRunningNode } from '../versions/installed-versions.js';
import { removePackages, storedBytes } from './download-part.js';
import { type PackageManifest, type PackagePart, partFile } from './package-manifest.js';
import { unpackProgram } from './program-archive.js';

/** An upgrade must not take the last space from the agent and its pods. */
const RESERVE_BYTES = 100e6;

export const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;

/** Idempotent. Deletes all versions but the current and the previous one first. Throws one line. */
export async function installPackage(
  data: string,
  manifest: PackageManifest,
  download: (part: PackagePart) => Promise<void>,
  freeBytes = () => freeBytesOf(data),
): Promise<void> {
  const { id, name, program } = manifest;
  const versions = new InstalledVersions(data);
  if (versions.commandOf(name)) return;
  const node = nodePartOf(manifest);
  const parts = node ? [program, node] : [program];
  versions.removeUnused();
  removePackages(data, (other) => other !== id);
  const needed = parts.reduce(
    (sum, part) => sum + part.bytes - storedBytes(partFile(data, id, part)) + part.unpackedBytes,
    RESERVE_BYTES,
  );
  if (freeBytes() < needed)
    throw new Error(`${data} has ${megabytes(freeBytes())} free, but the upgrade needs ${megabytes(needed)}`);
  for (const part of parts) await download(part);
  const unfinished = `${versions.directoryOf(name)}.new`;
  ensureDirectory(unfinished);
  try {
    const packed = readFileSync(partFile(data, id, program));
    unpackProgram(gunzipSync(packed, { maxOutputLength: program.unpackedBytes }), unfinished);
    if (node) await unpackNode(partFile(data, id, node), path.join(unfinished, 'node'));
    else linkRunningNode(unfinished);
    versions.installFrom(unfinished, name);
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
    removePackages(data, () => true);
  }
}

/** Undefined if the running Node.js will do. */
function nodePartOf({ node, nodeVersion }: PackageManifest): PackagePart | undefined {
  if (nodeVersion === process.version) return undefined;
  if (node[process.arch]) return node[process.arch];
  throw new Error(
    `the package has no Node.js ${nodeVersion} for ${process.arch}: start the rollout again with --node-binary`,
  );
}

const unpackNode = (from: string, to: string): Promise<void> =>
  pipeline(createReadStream(from), createGunzip(), createWriteStream(to, { flags: 'wx', mode: 0o755 }));

function freeBytesOf(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}
