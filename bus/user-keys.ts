/**
 * NKeys of NATS users. A process keeps its seed and the server gets only the public key, so the server's configuration
 * contains no secrets.
 */
import { sign, verify } from 'node:crypto';
import { nkeys } from '@nats-io/nats-core';

const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
/** The DER of an Ed25519 private key, up to its 32 bytes (RFC 8410). */
const PKCS8_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

export interface UserKey {
  /** The secret seed (`SU…`). */
  readonly seed: string;
  /** The public key (`U…`). */
  readonly publicKey: string;
}

export function newUserKey(): UserKey {
  const pair = nkeys.createUser();
  return { seed: new TextDecoder().decode(pair.getSeed()), publicKey: pair.getPublicKey() };
}

/** Throws if the text is not a user seed. */
export function parseUserSeed(seed: string): UserKey {
  const publicKey = nkeys.fromSeed(new TextEncoder().encode(seed.trim())).getPublicKey();
  if (!publicKey.startsWith('U')) throw new Error('the key is not a NATS user key');
  return { seed: seed.trim(), publicKey };
}

/** Verifies the checksum too. NATS refuses a whole configuration that has one invalid key. */
export function isUserKey(publicKey: string): boolean {
  try {
    return nkeys.fromPublic(publicKey).getPublicKey().startsWith('U');
  } catch {
    return false;
  }
}

/** An NKey is the base32 of one or two prefix bytes, the Ed25519 key and a 16-bit checksum. */
function keyBytesOf(nkey: string, prefixBytes: number): Buffer {
  const bits = nkey.replace(/./g, (digit) => BASE32.indexOf(digit).toString(2).padStart(5, '0')).slice(8 * prefixBytes);
  return Buffer.from(Array.from({ length: 32 }, (_, i) => Number.parseInt(bits.slice(8 * i, 8 * i + 8), 2)));
}

/** Throws if the seed is damaged. Uses OpenSSL, because the library's JavaScript blocks the process for tens of ms. */
export function signAsUser(seed: string, data: Uint8Array): Buffer {
  nkeys.fromSeed(new TextEncoder().encode(seed.trim()));
  const key = Buffer.concat([PKCS8_PREFIX, keyBytesOf(seed.trim(), 2)]);
  return sign(null, data, { key, format: 'der', type: 'pkcs8' });
}

/** Uses OpenSSL, because the library's JavaScript is too slow for a server that a whole fleet reconnects to. */
export function isSignedByUser(publicKey: string, data: Uint8Array, signature: Uint8Array): boolean {
  const key = { kty: 'OKP', crv: 'Ed25519', x: keyBytesOf(publicKey, 1).toString('base64url') };
  return verify(null, data, { key, format: 'jwk' }, signature);
}
