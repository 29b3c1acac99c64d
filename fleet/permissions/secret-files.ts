/** Stores process secrets in files with mode 0600. Existing secrets are never replaced. */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { newUserKey, type UserKey, parseUserSeed } from '../../bus/user-keys.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import { PermissionsError } from './members.js';

/** Creates a directory with mode 0700 for secrets. */
export function makePrivateDirectory(directory: string): string {
  ensureDirectory(directory, 0o700);
  return directory;
}

/** A new password has 256 bits, in characters that need no quoting. */
export function ensurePassword(file: string): string {
  return ensureSecret(file, () => randomBytes(32).toString('base64url'));
}

/** Throws PermissionsError if the file does not contain a NATS user seed. */
export function ensureUserKey(file: string): UserKey {
  const seed = ensureSecret(file, () => newUserKey().seed);
  try {
    return parseUserSeed(seed);
  } catch {
    throw new PermissionsError(`${file} does not contain a NATS user seed (SU…): delete it to generate a new one`);
  }
}

function ensureSecret(file: string, make: () => string): string {
  if (!existsSync(file)) writeFileAtomicSync(file, `${make()}\n`, 0o600);
  const text = readFileSync(file, 'utf8').trim();
  if (!text) throw new PermissionsError(`${file} is empty: delete it to generate a new secret`);
  return text;
}

/** Deletes the secrets of former members. */
export function removeStaleSecrets(directory: string, names: ReadonlySet<string>): void {
  for (const entry of readdirSync(directory, { withFileTypes: true }))
    if (entry.isDirectory() && !names.has(entry.name)) rmSync(path.join(directory, entry.name), { recursive: true });
}
