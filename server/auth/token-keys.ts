/** Validates the `--service-account-*` flags and reads the keys that they name. */
import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { algorithmOf, type TokenRules } from '../../gateway/access/token-rules.js';
import { parseDuration } from '../../schemas/cel/values/time.js';
import { parseUrl } from '../../schemas/go/url.js';
import type { TokenFlags } from './token-flags.js';

/** `openssl ecparam -genkey` writes the curve's name before the key. */
const BLOCK = /-----BEGIN (?!EC PARAMETERS)[A-Z ]+-----[^-]*-----END [A-Z ]+-----/g;

/** Throws an Error that names the flag and the file. */
function readKeys(flag: string, file: string, read: (pem: string) => KeyObject): readonly KeyObject[] {
  try {
    const blocks: readonly string[] = readFileSync(file, 'utf8').match(BLOCK) ?? [];
    const keys = blocks.filter((pem) => read !== createPrivateKey || pem.includes('PRIVATE KEY')).map(read);
    if (keys.length === 0 && blocks.length > 0) throw new Error('signing needs the private key, not the public one');
    if (keys.length === 0) throw new Error('no PEM-encoded key found');
    for (const key of keys) algorithmOf(key);
    return keys;
  } catch (error) {
    throw new Error(`${flag} ${file}: ${(error as Error).message}`);
  }
}

function checkUrl(flag: string, text: string, protocols?: readonly string[]): void {
  const url = parseUrl(text);
  if (typeof url === 'string' || (protocols && !protocols.includes(`${url.scheme}:`)))
    throw new Error(`${flag} ${text}: not a valid ${protocols ? 'https ' : ''}URL`);
}

const [HOUR_SECONDS, SECONDS_MAX] = [3_600, 2 ** 32];

function parseMaxExpirationSeconds(text: string): number {
  const seconds = Number(parseDuration(text)?.nanos ?? 0n) / 1e9;
  if (seconds >= HOUR_SECONDS && seconds <= SECONDS_MAX) return Math.floor(seconds);
  throw new Error(
    `--service-account-max-token-expiration ${text}: must be between 1 hour and 2^32 seconds, such as 24h`,
  );
}

/** Throws a one-line Error if a flag is invalid. */
export function parseTokenRules(flags: TokenFlags): TokenRules {
  const { serviceAccountIssuer: issuers = [], serviceAccountJwksUri: keysUrl } = flags;
  const { serviceAccountMaxTokenExpiration: longest } = flags;
  const { serviceAccountSigningKeyFile: signing, serviceAccountKeyFile: known } = flags;
  for (const issuer of issuers) if (issuer === '' || issuer.includes(':')) checkUrl('--service-account-issuer', issuer);
  if (keysUrl !== undefined) checkUrl('--service-account-jwks-uri', keysUrl, ['https:']);
  return {
    issuers,
    keysUrl,
    secondsMax: longest === undefined ? undefined : parseMaxExpirationSeconds(longest),
    signer:
      signing === undefined ? undefined : readKeys('--service-account-signing-key-file', signing, createPrivateKey)[0],
    verifiers: known?.flatMap((file) => readKeys('--service-account-key-file', file, createPublicKey)),
  };
}
