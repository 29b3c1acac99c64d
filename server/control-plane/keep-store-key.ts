/**
 * Protects `store.key` from being deleted or replaced. A process that has opened the store records the key's fingerprint
 * beside the file, so that others can tell the right key from a wrong one without the store.
 */
import { hash } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { tryReadText } from '../../runtime/process/try-read.js';
import { identifyStoreKey } from '../../runtime/snapshots/encryption/store-key.js';
import { type KeyFilePorts, keepKeyFile } from './keep-key-file.js';
import { formatStoreKey, parseStoreKey, recoverStoreKey, writeStoreKey } from './store-key-file.js';

const fingerprintFileOf = (file: string): string => `${file}.id`;
const readFingerprint = (file: string): string => tryReadText(fingerprintFileOf(file)).trim();
const hasKey = (file: string, secret: Buffer): boolean => parseStoreKey(tryReadText(file))?.equals(secret) === true;

/** Call it only with a key that the store has accepted. Returns the function that checks once more and stops. */
export function keepStoreKey(file: string, secret: Buffer, ports: KeyFilePorts): () => void {
  recordFingerprint(file, secret);
  const restore = (): void => replaceStoreKey(file, secret);
  return keepKeyFile({ file, isIntact: () => hasKey(file, secret), restore }, ports);
}

function recordFingerprint(file: string, secret: Buffer): void {
  const { fingerprint } = identifyStoreKey(secret);
  try {
    if (readFingerprint(file) !== fingerprint) writeFileAtomicSync(fingerprintFileOf(file), `${fingerprint}\n`, 0o600);
  } catch {
    // The disk is full, or the directory is read-only, like that of systemd's credentials.
  }
}

/** For a file whose key the store has refused, or that is about to get another one. Never throws. */
export function forgetFingerprint(file: string): void {
  try {
    rmSync(fingerprintFileOf(file), { force: true });
  } catch {
    // A read-only directory has none.
  }
}

/** Saves text that is about to be overwritten beside the file, because it may be the only copy of a key. Idempotent. */
function setAside(file: string, text: string): void {
  const aside = `${file}.replaced-${hash('sha256', text).slice(0, 8)}`;
  if (text.trim() !== '' && !existsSync(aside)) writeFileAtomicSync(aside, text, 0o600);
}

function replaceStoreKey(file: string, secret: Buffer): void {
  setAside(file, tryReadText(file));
  writeStoreKey(file, secret);
}

/** Undefined unless the file has the key with which a process has last opened the store. */
function readAcceptedKey(file: string): Buffer | undefined {
  const secret = parseStoreKey(tryReadText(file));
  return secret && identifyStoreKey(secret).fingerprint === readFingerprint(file) ? secret : undefined;
}

/** Whether a process has opened the store with a key that the file no longer has. */
export const hasLostKey = (file: string): boolean => readFingerprint(file) !== '' && !readAcceptedKey(file);

/** Whether the store has accepted the key of `copy`, and `file` lacks it. */
export function differsFromAccepted(file: string, copy: string): boolean {
  const accepted = readAcceptedKey(copy);
  return accepted !== undefined && !hasKey(file, accepted);
}

/** Like `recoverStoreKey`, and also replaces another key if the store has accepted that of the copy. */
export function recoverAcceptedKey(file: string, copy: string): Buffer | undefined {
  const accepted = readAcceptedKey(copy);
  if (accepted && !hasKey(file, accepted)) replaceStoreKey(file, accepted);
  const secret = recoverStoreKey(file, copy);
  const copied = parseStoreKey(tryReadText(copy));
  // The supervisor is about to overwrite the copy, and nobody knows yet which key is right.
  if (secret && copied && !copied.equals(secret)) setAside(file, formatStoreKey(copied));
  return secret;
}
