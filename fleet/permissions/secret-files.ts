/** Secrets of processes in files that only their owner may read; what is there is kept. */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { newUserKey, type UserKey, userKeyOf } from '../../bus/user-keys.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { makeFolder } from '../../runtime/process/make-folder.js';
import { RightsError } from './members.js';

/** Private to its owner: what is below is secret. */
export function privateFolder(folder: string): string {
  makeFolder(folder, 0o700);
  return folder;
}

/** 256 bits, in characters that need no quotes. */
export function keptPassword(file: string): string {
  return kept(file, () => randomBytes(32).toString('base64url'));
}

/** Throws RightsError where the file holds something else. */
export function keptUserKey(file: string): UserKey {
  const seed = kept(file, () => newUserKey().seed);
  try {
    return userKeyOf(seed);
  } catch {
    throw new RightsError(`${file} holds no seed of a NATS user (SU…): remove it for a new one`);
  }
}

function kept(file: string, make: () => string): string {
  if (!existsSync(file)) writeFileAtomicSync(file, `${make()}\n`, 0o600);
  const text = readFileSync(file, 'utf8').trim();
  if (!text) throw new RightsError(`${file} is empty: remove it for a new secret`);
  return text;
}

/** Secrets of those who are no longer members. */
export function removeOthers(folder: string, names: ReadonlySet<string>): void {
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory() && !names.has(entry.name)) rmSync(path.join(folder, entry.name), { recursive: true });
}
