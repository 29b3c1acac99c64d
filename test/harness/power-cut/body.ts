/** Bodies of the recorded writes. Each one identifies itself, so it can be verified without other data. */
import { createHash } from 'node:crypto';

const DIGEST_CHARS = 12;

const digest = (bytes: Uint8Array): string => createHash('sha1').update(bytes).digest('base64').slice(0, DIGEST_CHARS);

/** Returns the digest that the body carries. */
export const digestOf = (body: Uint8Array): string => Buffer.from(body.subarray(0, DIGEST_CHARS)).toString('latin1');

/** Returns `<digest of the rest>|<key>|<non-repeating filler>`, at least `bytes` long. */
export function bodyFor(key: string, serial: number, bytes: number): Buffer {
  let rest = `|${key}|${serial}|`;
  for (let i = 0; rest.length < bytes; i++) rest += `${serial}.${i} `;
  return Buffer.from(digest(Buffer.from(rest)) + rest);
}

/** Whether the bytes are the intact body of some write to that key. */
export function isBodyOf(key: string, bytes: Uint8Array): boolean {
  const rest = Buffer.from(bytes).subarray(DIGEST_CHARS);
  return rest.subarray(0, key.length + 2).toString() === `|${key}|` && digestOf(bytes) === digest(rest);
}
