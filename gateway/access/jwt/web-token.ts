/** Parses JSON Web Tokens and verifies the signatures that `jose` does not: the cluster's own, and short RSA keys'. */
import { constants, type KeyObject, verify } from 'node:crypto';
import { isJsonObject, type JsonObject } from '../../../schemas/patch/json-value.js';

export interface WebToken {
  readonly algorithm: string;
  readonly keyId: string | undefined;
  readonly claims: JsonObject;
  readonly signed: Buffer;
  readonly signature: Buffer;
}

export interface IssuerKey {
  readonly id: string | undefined;
  readonly key: KeyObject;
}

/** The algorithms that Kubernetes accepts. `none` and shared-secret algorithms are deliberately excluded. */
export const ISSUER_ALGORITHMS = ['RS', 'PS', 'ES'].flatMap((family) => [256, 384, 512].map((bits) => family + bits));
/** Tolerance for an external issuer's clock when checking `nbf`. */
export const LEEWAY_SECONDS = 300;

const ALGORITHM = /^(RS|PS|ES)(256|384|512)$/;
const CURVES: Readonly<Record<string, string>> = { 256: 'prime256v1', 384: 'secp384r1', 512: 'secp521r1' };

function decodePart(part: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, 'base64url').toString());
    return isJsonObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Returns undefined for a malformed token. Do not trust the content before the signature has been verified. */
export function parseWebToken(text: string): WebToken | undefined {
  const [head = '', body = '', signature, ...more] = text.split('.');
  const [header, claims] = [decodePart(head), decodePart(body)];
  if (!signature || more.length > 0 || !header || !claims) return undefined;
  const { alg, kid } = header;
  return {
    algorithm: typeof alg === 'string' ? alg : '',
    keyId: typeof kid === 'string' && kid !== '' ? kid : undefined,
    claims,
    signed: Buffer.from(`${head}.${body}`),
    signature: Buffer.from(signature, 'base64url'),
  };
}

/** Verifies the signature. The key's type must match the token's algorithm. */
export function isSignedBy({ algorithm, keyId, signed, signature }: WebToken, { id, key }: IssuerKey): boolean {
  const [, family, bits = ''] = ALGORITHM.exec(algorithm) ?? [];
  if (family === undefined || (keyId !== undefined && id !== undefined && id !== keyId)) return false;
  const hash = `sha${bits}`;
  if (family === 'ES') {
    if (key.asymmetricKeyType !== 'ec' || key.asymmetricKeyDetails?.namedCurve !== CURVES[bits]) return false;
    return verify(hash, signed, { key, dsaEncoding: 'ieee-p1363' }, signature);
  }
  if (key.asymmetricKeyType !== 'rsa') return false;
  const padding = family === 'PS' ? constants.RSA_PKCS1_PSS_PADDING : constants.RSA_PKCS1_PADDING;
  return verify(hash, signed, { key, padding, saltLength: constants.RSA_PSS_SALTLEN_DIGEST }, signature);
}
