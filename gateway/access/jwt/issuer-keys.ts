/** Fetches an issuer's signing keys through OIDC discovery, and refetches them when no known key verifies a token. */
import { createPublicKey } from 'node:crypto';
import { compactVerify } from 'jose/jws/compact/verify';
import type { Clock } from '../../../runtime/process/clock.js';
import type { TokenIssuerRules } from '../../../schemas/access/token-issuer.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import { ISSUER_ALGORITHMS, type IssuerKey, isSignedBy, type WebToken } from './web-token.js';

/** Rejects unless the response is JSON. */
export type GetJson = (url: string, caPem: string | undefined) => Promise<unknown>;

/** Limits refetching, so that forged tokens cannot cause one request to the issuer each. */
const FETCH_INTERVAL_MS = 10_000;
/** Limits the cost of a forged token without a key ID. Issuers have a few keys. */
const CANDIDATES_MAX = 32;
/** `jose` refuses shorter RSA keys, which Kubernetes accepts. */
const JOSE_RSA_BITS_MIN = 2048;

export class IssuerKeys {
  #keys: readonly IssuerKey[] = [];
  #fetching: Promise<void> | undefined;
  #fetchedMs = 0;

  constructor(
    private readonly rules: Pick<TokenIssuerRules, 'url' | 'discoveryUrl' | 'caPem'>,
    private readonly get: GetJson,
    private readonly clock: Clock,
  ) {}

  /** Whether one of the issuer's keys signed the token. Throws if the keys cannot be fetched. */
  async verify(token: WebToken): Promise<boolean> {
    if (await this.#isSigned(token)) return true;
    await this.refresh();
    return this.#isSigned(token);
  }

  /** Fetches the keys, at most once in ten seconds. Rejects if the issuer is unreachable or its response is invalid. */
  refresh(): Promise<void> {
    const now = this.clock.monotonic();
    if (this.#fetching && now - this.#fetchedMs < FETCH_INTERVAL_MS) return this.#fetching;
    this.#fetchedMs = now;
    this.#fetching = this.#fetch();
    return this.#fetching;
  }

  async #isSigned(token: WebToken): Promise<boolean> {
    const { keyId } = token;
    const candidates = this.#keys.filter(({ id }) => keyId === undefined || id === undefined || id === keyId);
    for (const key of candidates.slice(0, CANDIDATES_MAX)) if (await hasSigned(key, token)) return true;
    return false;
  }

  async #fetch(): Promise<void> {
    const { url, discoveryUrl, caPem } = this.rules;
    const document = await this.get(discoveryUrl, caPem);
    const { issuer, jwks_uri: keysUrl } = isJsonObject(document) ? document : {};
    if (issuer !== url) throw new Error(`${discoveryUrl} reports a different issuer: ${JSON.stringify(issuer)}`);
    if (typeof keysUrl !== 'string') throw new Error(`${discoveryUrl} has no jwks_uri`);
    const keys = keysIn(await this.get(keysUrl, caPem));
    if (keys.length === 0) throw new Error(`${keysUrl} has no signing key`);
    this.#keys = keys;
  }
}

async function hasSigned({ id, key }: IssuerKey, token: WebToken): Promise<boolean> {
  const bits = key.asymmetricKeyDetails?.modulusLength;
  if (bits !== undefined && bits < JOSE_RSA_BITS_MIN) return isSignedBy(token, { id, key });
  const text = `${token.signed.toString()}.${token.signature.toString('base64url')}`;
  return compactVerify(text, key, { algorithms: ISSUER_ALGORITHMS }).then(Boolean, () => false);
}

/** Returns the signing keys of a JWKS. Other keys are skipped, since they may serve other purposes. */
function keysIn(keySet: unknown): readonly IssuerKey[] {
  const keys = isJsonObject(keySet) && Array.isArray(keySet['keys']) ? keySet['keys'] : [];
  return keys.filter(isJsonObject).flatMap((jwk) => {
    if (jwk['use'] !== undefined && jwk['use'] !== 'sig') return [];
    try {
      const id = typeof jwk['kid'] === 'string' ? jwk['kid'] : undefined;
      return { id, key: createPublicKey({ key: jwk, format: 'jwk' }) };
    } catch {
      return [];
    }
  });
}
