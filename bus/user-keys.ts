/**
 * NKeys of NATS users. A process keeps its seed and the server gets only the public key, so the server's configuration
 * contains no secrets.
 */
import { nkeys } from '@nats-io/nats-core';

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
