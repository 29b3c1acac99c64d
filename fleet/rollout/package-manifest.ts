/**
 * The signed description of a package for workers. The fleet CA's key signs it, because every machine has trusted that
 * key since it joined, and only root on the control-plane nodes can read it.
 */
import { sign, verify, X509Certificate } from 'node:crypto';
import path from 'node:path';
import type { Release } from '../../schemas/release.js';

/** A gzip file that workers download. */
export interface PackagePart {
  readonly sha256: string;
  readonly bytes: number;
  readonly unpackedBytes: number;
}

export interface PackageManifest {
  /** The ID of its rollout: the time of creation in milliseconds, and greater than that of any earlier rollout. */
  readonly id: number;
  /** The version's name in `InstalledVersions`. */
  readonly name: string;
  readonly release: Release;
  /** Troupe's own files, which are the same on all architectures. */
  readonly program: PackagePart;
  /** A worker that runs this version of Node.js does not download it. */
  readonly nodeVersion: string;
  /** The Node.js binary by `process.arch`. */
  readonly node: Readonly<Record<string, PackagePart>>;
  /** How long the new version may take to register. */
  readonly timeoutMs: number;
  readonly allowsDowngrade: boolean;
}

export interface SignedManifest {
  /** JSON. It stays text, so that the signed bytes never change. */
  readonly manifest: string;
  readonly signature: string;
}

/** Node.js has 130 MB. */
const PART_BYTES_MAX = 512 * 1024 * 1024;
/** The program has 10 MB, and is unpacked in memory. */
const PROGRAM_BYTES_MAX = 64 * 1024 * 1024;
/** No certificate starts with these bytes, so neither kind of signature is valid as the other. */
const signedBytes = (manifest: string): Buffer => Buffer.from(`troupe package manifest\n${manifest}`);

export function signManifest(content: PackageManifest, caKeyPem: string): SignedManifest {
  const manifest = JSON.stringify(content);
  return { manifest, signature: sign('sha256', signedBytes(manifest), caKeyPem).toString('base64') };
}

/** Throws one line unless the CA has signed a valid manifest. */
export function verifyManifest({ manifest, signature }: SignedManifest, caPem: string): PackageManifest {
  const { publicKey } = new X509Certificate(caPem);
  if (
    typeof signature !== 'string' ||
    !verify('sha256', signedBytes(manifest), publicKey, Buffer.from(signature, 'base64'))
  )
    throw new Error("the package is not signed with the key of this cluster's CA");
  const content: PackageManifest = JSON.parse(manifest);
  const isValid =
    Number.isSafeInteger(content.id) &&
    /^\d[\w.+-]*-[0-9a-f]{12}$/.test(content.name) &&
    content.program.unpackedBytes <= PROGRAM_BYTES_MAX &&
    partsOf(content).every(isPart);
  if (!isValid) throw new Error("the package's manifest is invalid, or exceeds the size limits");
  return content;
}

export const partsOf = ({ program, node }: PackageManifest): readonly PackagePart[] => [
  program,
  ...Object.values(node),
];

const isPart = ({ sha256, bytes, unpackedBytes }: PackagePart): boolean =>
  /^[0-9a-f]{64}$/.test(sha256) &&
  [bytes, unpackedBytes].every((size) => Number.isInteger(size) && size > 0 && size <= PART_BYTES_MAX);

/** Holds a subdirectory for each rollout, named by its ID, whose files are named by their digests. */
export const packagesDirectory = (data: string): string => path.join(data, 'programs', 'packages');

export const partFile = (data: string, id: number, { sha256 }: PackagePart): string =>
  path.join(packagesDirectory(data), String(id), sha256);
