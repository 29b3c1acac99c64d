/**
 * Replaces the key file of the new repository in the directory RESTIC_REPOSITORY with one that is cheap to open. The
 * master key and the password stay. The file's format is in restic's design document.
 */
import { createCipheriv, createHash, randomBytes, scryptSync } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

interface KeyFile {
  readonly N: number;
  readonly r: number;
  readonly p: number;
  readonly salt: string;
  /** A nonce, the encrypted master key, and its MAC. */
  readonly data: string;
}

const LOWEST_COST = { N: 2, r: 1, p: 1 };
const BLOCK_BYTES = 16;
const SCRYPT_BYTES_MAX = 256 * 1_024 * 1_024;

/** Returns 32 bytes for encryption, and 32 for the MAC. */
function deriveKey({ N, r, p, salt }: KeyFile): Buffer {
  const options = { N, r, p, maxmem: SCRYPT_BYTES_MAX };
  return scryptSync(process.env['RESTIC_PASSWORD']!, Buffer.from(salt, 'base64'), 64, options);
}

/** Encrypts or decrypts. */
const applyCipher = (key: Buffer, nonce: Buffer, bytes: Buffer): Buffer =>
  createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(bytes);

const littleEndian = (bytes: Buffer): bigint => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);

/** Poly1305-AES, which Node lacks. */
function macOf(key: Buffer, nonce: Buffer, message: Buffer): Buffer {
  const multiplier = littleEndian(key.subarray(48)) & 0x0ffffffc0ffffffc0ffffffc0fffffffn;
  let sum = 0n;
  for (let start = 0; start < message.length; start += BLOCK_BYTES) {
    const block = Buffer.concat([message.subarray(start, start + BLOCK_BYTES), Buffer.of(1)]);
    sum = ((sum + littleEndian(block)) * multiplier) % (2n ** 130n - 5n);
  }
  const pad = littleEndian(createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce));
  return Buffer.from(((sum + pad) % 2n ** 128n).toString(16).padStart(32, '0'), 'hex').reverse();
}

function lowerCost(file: KeyFile): KeyFile {
  const data = Buffer.from(file.data, 'base64');
  const encrypted = data.subarray(BLOCK_BYTES, -BLOCK_BYTES);
  const masterKey = applyCipher(deriveKey(file), data.subarray(0, BLOCK_BYTES), encrypted);
  const key = deriveKey({ ...file, ...LOWEST_COST });
  const nonce = randomBytes(BLOCK_BYTES);
  const sealed = applyCipher(key, nonce, masterKey);
  const cheapData = Buffer.concat([nonce, sealed, macOf(key, nonce, sealed)]);
  return { ...file, ...LOWEST_COST, data: cheapData.toString('base64') };
}

const keys = path.join(process.env['RESTIC_REPOSITORY']!, 'keys');
const costly = path.join(keys, readdirSync(keys)[0]!);
const cheap = JSON.stringify(lowerCost(JSON.parse(readFileSync(costly, 'utf8')) as KeyFile));
writeFileSync(path.join(keys, createHash('sha256').update(cheap).digest('hex')), cheap);
rmSync(costly);
