/** The administrator's settings for service account tokens: issuers, signing key and verification keys. */
import type { KeyObject } from 'node:crypto';

export interface TokenRules {
  /** The first is used for new tokens. All are accepted, as is the default issuer. */
  readonly issuers: readonly string[];
  /** The private signing key. Defaults to the cluster's key. */
  readonly signer?: KeyObject | undefined;
  /** Public keys that are accepted in addition to the signer's. Defaults to the cluster's key. */
  readonly verifiers?: readonly KeyObject[] | undefined;
  /** The maximum lifetime that a TokenRequest can ask for. */
  readonly secondsMax?: number | undefined;
  /** The published JWKS URL, if it is not the API's own. */
  readonly keysUrl?: string | undefined;
}

export interface SigningAlgorithm {
  /** The `alg` value in a token's header. */
  readonly name: string;
  readonly hash: string;
}

const OF_CURVES: Readonly<Record<string, SigningAlgorithm>> = {
  prime256v1: { name: 'ES256', hash: 'sha256' },
  secp384r1: { name: 'ES384', hash: 'sha384' },
  secp521r1: { name: 'ES512', hash: 'sha512' },
};
const OF_RSA: SigningAlgorithm = { name: 'RS256', hash: 'sha256' };

/** Returns the algorithm that Kubernetes uses for the key. Throws for an unsupported key. */
export function algorithmOf({ asymmetricKeyType: type, asymmetricKeyDetails }: KeyObject): SigningAlgorithm {
  const found = type === 'rsa' ? OF_RSA : OF_CURVES[asymmetricKeyDetails?.namedCurve ?? ''];
  if (!found)
    throw new Error(`cannot sign tokens with a key of type ${type}: use RSA, or EC with P-256, P-384 or P-521`);
  return found;
}
