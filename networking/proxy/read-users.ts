/** Reads basic authentication users from a Secret: an `htpasswd` file in the key `auth`, or one key per user. */
import type { BasicAuthFilter } from './proxy-filters.js';
import { isToken } from './safe-strings.js';

type BasicAuthUser = BasicAuthFilter['users'][number];

/** MD5, SHA-256, SHA-512, bcrypt and yescrypt, which crypt(3) verifies. */
const CRYPT_HASH = /^\$(?:1|5|6|2[aby]|y)\$[\w./$=,]+$/;
/** The Apache and nginx formats that crypt(3) does not support. */
const WEB_SERVER_HASH = /^(?:\$apr1\$[!-#%-~]{0,8}\$[\w./]{22}|\{S?SHA\}[\w+/]{27,}={0,2}|\{PLAIN\}[!-~]+)$/;
/** Traditional DES crypt. Many ordinary values look like this, so it counts only inside an `htpasswd` file. */
const DES_HASH = /^[\d./A-Za-z]{13}$/;

export const isWebServerHash = (hash: string): boolean => WEB_SERVER_HASH.test(hash);
const isMarkedHash = (hash: string): boolean => CRYPT_HASH.test(hash) || isWebServerHash(hash);

/** `trim` also removes a byte order mark. */
const decode = (base64: string): string => Buffer.from(base64, 'base64').toString().trim();

/**
 * `data` is the Secret's base64-encoded data. Entries in other formats are skipped, and the first entry for a name
 * wins.
 */
export function readUsers(data: Readonly<Record<string, string>> = {}): readonly BasicAuthUser[] {
  const { auth } = data;
  if (auth === undefined)
    return Object.entries(data).flatMap(([name, hash]) => (isHash(hash) ? [{ name, hash: decode(hash) }] : []));
  const entries = decode(auth)
    .split(/[\r\n]+/)
    .map((line) => line.trim().split(':'));
  const hashes = new Map<string, string>();
  for (const [name = '', hash = ''] of entries) if (isToken(name) && !hashes.has(name)) hashes.set(name, hash);
  return [...hashes].flatMap(([name, hash]) => (isMarkedHash(hash) || DES_HASH.test(hash) ? [{ name, hash }] : []));
}

/** Whether a base64-encoded Secret value is a password hash. */
export const isHash = (value: string): boolean => isMarkedHash(decode(value));

const BCRYPT_COST_MAX = 12;
const SHA_ROUNDS_MAX = 200_000;
/** yescrypt's parameters for the costs 1 to 7, which take up to 64 MiB. */
const CHEAP_YESCRYPT = /^j[7-9AB][5T]$/;

/**
 * Whether verifying a password may take about a second or more. A hash chooses its own cost, up to days. HAProxy serves
 * nobody on that thread meanwhile, and its watchdog soon ends the whole process.
 */
export function isTooCostly({ hash }: BasicAuthUser): boolean {
  if (!CRYPT_HASH.test(hash)) return false;
  const [, scheme = '', cost = ''] = hash.split('$', 3);
  if (scheme === 'y') return !CHEAP_YESCRYPT.test(cost);
  if (scheme.startsWith('2')) return Number(cost) > BCRYPT_COST_MAX;
  return Number(/^rounds=(\d+)/.exec(cost)?.[1]) > SHA_ROUNDS_MAX;
}
