/**
 * NKeys of NATS users. A process keeps its seed and the server gets only the public key, so the server's configuration
 * contains no secrets.
 */
import { verify } from 'node:crypto';
import { nkeys } from '@nats-io/nats-core';

const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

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

export const signAsUser = (seed: string, data: Uint8Array): Buffer =>
  Buffer.from(nkeys.fromSeed(new TextEncoder().encode(seed.trim())).sign(data));

/** Uses OpenSSL, because the library's JavaScript is too slow for a server that a whole fleet reconnects to. */
export function isSignedByUser(publicKey: string, data: Uint8Array, signature: Uint8Array): boolean {
  // Base32 of a prefix byte, the Ed25519 key and a 16-bit checksum.
  const bits = publicKey.replace(/./g, (digit) => BASE32.indexOf(digit).toString(2).padStart(5, '0'));
  const bytes = Array.from({ length: 32 }, (_, index) => Number.parseInt(bits.slice(8 * index + 8, 8 * index + 16), 2));
  const key = { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(bytes).toString('base64url') };
  return verify(null, data, { key, format: 'jwk' }, signature);
}
