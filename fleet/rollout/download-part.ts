/** Downloads one part of a package. It resumes after a broken connection or a restart. */
import { createHash } from 'node:crypto';
import { appendFileSync, createReadStream, existsSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { renameDurablySync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { entriesIn } from '../../server/process/machine-directories.js';
import { type PackagePart, packagesDirectory } from './package-manifest.js';

/**
 * Yields the part's bytes from `offset` on. It ends early if the connection fails, and is then called again, so it must
 * back off. It throws to cancel the download.
 */
export type PartSource = (offset: number) => AsyncIterable<Uint8Array>;

const partialOf = (file: string): string => `${file}.partial`;
const sizeOf = (file: string): number | undefined => statSync(file, { throwIfNoEntry: false })?.size;

/** How much of a part is on the disk. */
export const storedBytes = (file: string): number => sizeOf(file) ?? sizeOf(partialOf(file)) ?? 0;

/** Idempotent. `file` exists only once it has the part's size and digest. Throws one line. */
export async function downloadPart(part: PackagePart, file: string, source: PartSource): Promise<void> {
  if (existsSync(file)) return;
  ensureDirectory(path.dirname(file), 0o700);
  const partial = partialOf(file);
  const isResumed = existsSync(partial);
  for (let bytes = storedBytes(file); bytes < part.bytes;)
    for await (const chunk of source(bytes)) {
      bytes += chunk.length;
      if (bytes > part.bytes) {
        rmSync(partial, { force: true });
        throw new Error(`the download is larger than the ${part.bytes} bytes in the signed manifest`);
      }
      appendFileSync(partial, chunk, { mode: 0o600 });
    }
  const digest = createHash('sha256');
  await pipeline(createReadStream(partial), digest);
  if (digest.digest('hex') === part.sha256) return renameDurablySync(partial, file);
  rmSync(partial);
  // A power cut may have damaged the bytes of an earlier attempt.
  if (isResumed) return downloadPart(part, file, source);
  throw new Error('the download does not match the SHA-256 digest in the signed manifest');
}

/** Deletes the parts of the rollouts whose IDs match. */
export function removePackages(data: string, matches: (id: number) => boolean): void {
  const directory = packagesDirectory(data);
  for (const name of entriesIn(directory))
    if (matches(Number(name))) rmSync(path.join(directory, name), { recursive: true, force: true });
}
