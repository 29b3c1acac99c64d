/** Makes packages reproducible by normalizing permissions, times, owners and file order. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, createReadStream } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import type { Source } from './runtime-files.js';

const run = promisify(execFile);

/**
 * Normalizes the permissions and times of everything in the directory. The `worldWritable` subdirectories get mode
 * 1777.
 */
export async function seal(directory: string, { seconds }: Source, forAll: readonly string[] = []): Promise<void> {
  await run('chmod', ['-R', 'u=rwX,go=rX', directory]);
  for (const name of forAll) chmodSync(path.join(directory, name), 0o1777);
  await run('find', [directory, '-exec', 'touch', '--no-dereference', `--date=@${seconds}`, '{}', '+']);
}

/** Writes the contents of a sealed directory to a tar archive. */
export async function archive(directory: string, file: string): Promise<void> {
  const reproducibleFlags = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', '--format=gnu'];
  await run('tar', [...reproducibleFlags, '-cf', file, '-C', directory, '.']);
}

/** SHA-256 in hex. */
export async function hashOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}
