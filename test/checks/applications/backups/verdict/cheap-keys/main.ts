/**
 * Replaces the key file of the new repository in the directory RESTIC_REPOSITORY with one that is cheap to open. The
 * master key and the password stay. The file's format is in restic's design document.
 */
import { createHash, scryptSync } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { seal, unseal } from '../../restic-cipher.js';

interface KeyFile {
  readonly N: number;
  readonly r: number;
  readonly p: number;
  readonly salt: string;
  /** A nonce, the encrypted master key, and its MAC. */
  readonly data: string;
}

const LOWEST_COST = { N: 2, r: 1, p: 1 };
const SCRYPT_BYTES_MAX = 256 * 1_024 * 1_024;

/** Returns 32 bytes for encryption, and 32 for the MAC. */
function deriveKey({ N, r, p, salt }: KeyFile): Buffer {
  const options = { N, r, p, maxmem: SCRYPT_BYTES_MAX };
  return scryptSync(process.env['RESTIC_PASSWORD']!, Buffer.from(salt, 'base64'), 64, options);
}

function lowerCost(file: KeyFile): KeyFile {
  const masterKey = unseal(deriveKey(file), Buffer.from(file.data, 'base64'));
  const cheapData = seal(deriveKey({ ...file, ...LOWEST_COST }), masterKey);
  return { ...file, ...LOWEST_COST, data: cheapData.toString('base64') };
}

const keys = path.join(process.env['RESTIC_REPOSITORY']!, 'keys');
const costly = path.join(keys, readdirSync(keys)[0]!);
const cheap = JSON.stringify(lowerCost(JSON.parse(readFileSync(costly, 'utf8')) as KeyFile));
writeFileSync(path.join(keys, createHash('sha256').update(cheap).digest('hex')), cheap);
rmSync(costly);
