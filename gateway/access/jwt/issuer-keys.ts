/** Fetches an issuer's signing keys through OIDC discovery, and refetches them when no known key verifies a token. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { TokenIssuerRules } from '../../../schemas/access/token-issuer.js';
import { isJsonObject } from '../../../schemas/patch/json-value.js';
import { type IssuerKey, isSignedBy, keysIn, type WebToken } from './web-token.js';

/** Rejects unless the response is JSON. */
export type GetJson = (url: string, caPem: string | undefined) => Promise<unknown>;

/** Limits refetching, so that forged tokens cannot cause one request to the issuer each. */
const FETCH_INTERVAL_MS = 10_000;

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
    if (this.#isSigned(token)) return true;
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

  #isSigned(token: WebToken): boolean {
    return this.#keys.some((key) => isSignedBy(token, key));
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
