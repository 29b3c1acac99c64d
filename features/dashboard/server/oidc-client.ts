/** The authorization code flow of OpenID Connect, with PKCE. The API server verifies the resulting ID token. */
import type { Clock } from '../../../runtime/process/clock.js';
import { SharedSlots } from '../../../runtime/process/shared-slots.js';
import type { TokenIssuerRules } from '../../../schemas/access/token-issuer.js';
import { ServiceUnavailableError, TooManyRequestsError } from '../../../schemas/errors.js';
import { isJsonObject, type JsonObject } from '../../../schemas/patch/json-value.js';
import { quirksOf } from './provider-quirks.js';

export interface OidcSettings {
  readonly clientId: string;
  /** Returns undefined for a public client. Throws if the secret cannot be read. */
  readonly clientSecret: () => string | undefined;
  /** Defaults to the usual scopes that the provider supports. */
  readonly scopes: readonly string[] | undefined;
  /** Added to the authorization request. An empty value removes a default. */
  readonly parameters?: Readonly<Record<string, string>>;
  readonly redirectUrl: string;
  /** Throws if the authentication configuration no longer has an issuer for the client. */
  readonly issuer: () => Pick<TokenIssuerRules, 'url' | 'discoveryUrl' | 'caPem'>;
}

export interface ProviderRequest {
  readonly url: string;
  readonly caPem: string | undefined;
  /** With a form, the request is a POST. */
  readonly form?: URLSearchParams;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Rejects if there is no response, or the URL is not https. */
type CallProvider = (request: ProviderRequest) => Promise<{ readonly status: number; readonly body: Buffer }>;

export type Post = (request: Omit<ProviderRequest, 'caPem'>) => Promise<{ status: number; json: JsonObject }>;

export interface OidcTokens {
  readonly idToken: string;
  readonly refreshToken: string | undefined;
}

interface Provider {
  readonly document: JsonObject;
  readonly caPem: string | undefined;
}

const USUAL_SCOPES = ['email', 'profile', 'groups', 'offline_access'];
/** Anybody can start a login, so the requests to the provider are limited. */
const DISCOVERY_TTL_MS = 10_000;
const EXCHANGES_MAX = 32;

export class OidcClient {
  #discovery: { readonly sinceMs: number; readonly provider: Promise<Provider> } | undefined;
  /** By operation, so that strangers' logins cannot keep sessions from being refreshed. */
  readonly #exchanges = new SharedSlots(EXCHANGES_MAX);

  constructor(
    private readonly settings: OidcSettings,
    private readonly callProvider: CallProvider,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {}

  async authorizationUrl(): Promise<string> {
    const { document } = await this.#provider();
    const { clientId, redirectUrl, scopes, parameters } = this.settings;
    const quirks = quirksOf(document);
    const supported = [document['scopes_supported']].flat();
    const usual = USUAL_SCOPES.filter((scope) => supported.includes(scope) && !quirks.unwantedScopes?.includes(scope));
    const wanted = new Set(['openid', ...(scopes ?? usual)]);
    const url = new URL(endpointOf(document, 'authorization_endpoint'));
    const query = {
      ...quirks.parameters,
      ...parameters,
      response_type: 'code',
      client_id: clientId,
      redirect_uri: redirectUrl,
      scope: [...wanted].join(' '),
    };
    for (const [name, value] of Object.entries(query)) if (value !== '') url.searchParams.set(name, value);
    return url.href;
  }

  redeem(code: string, verifier: string): Promise<OidcTokens> {
    const { redirectUrl } = this.settings;
    return this.#exchange('authorization_code', { code, code_verifier: verifier, redirect_uri: redirectUrl });
  }

  async refresh(refreshToken: string): Promise<OidcTokens> {
    const tokens = await this.#exchange('refresh_token', { refresh_token: refreshToken });
    return { ...tokens, refreshToken: tokens.refreshToken ?? refreshToken };
  }

  /** Does nothing if the provider cannot revoke a single token. */
  async revoke(refreshToken: string): Promise<void> {
    const { revokeToken } = await import('./request-tokens.js');
    const { document, caPem } = await this.#provider();
    if (document['revocation_endpoint'] === undefined || quirksOf(document).revokesAllTokens) return;
    const checked = { ...document, revocation_endpoint: endpointOf(document, 'revocation_endpoint') };
    await this.#inSlot('revocation', caPem, (post) => revokeToken(checked, this.settings, refreshToken, post));
  }

  async #exchange(grantType: string, grant: Record<string, string>): Promise<OidcTokens> {
    const { requestTokens } = await import('./request-tokens.js');
    const { document, caPem } = await this.#provider();
    const checked = { ...document, token_endpoint: endpointOf(document, 'token_endpoint') };
    return this.#inSlot(grantType, caPem, (post) => requestTokens(checked, this.settings, grantType, grant, post));
  }

  #inSlot<T>(operation: string, caPem: string | undefined, send: (post: Post) => Promise<T>): Promise<T> {
    const free = this.#exchanges.tryTake(operation);
    if (!free) throw new TooManyRequestsError('too many logins are in progress');
    return send((request) => this.#call({ ...request, caPem })).finally(free);
  }

  #provider(): Promise<Provider> {
    const nowMs = this.clock.monotonic();
    if (!this.#discovery || nowMs - this.#discovery.sinceMs > DISCOVERY_TTL_MS)
      this.#discovery = { sinceMs: nowMs, provider: this.#discover() };
    return this.#discovery.provider;
  }

  async #discover(): Promise<Provider> {
    const { url, discoveryUrl, caPem } = this.settings.issuer();
    const { status, json } = await this.#call({ url: discoveryUrl, caPem });
    if (status !== 200 || json['issuer'] !== url)
      throw new ServiceUnavailableError(`${discoveryUrl} is not the OIDC discovery document of ${url}`);
    return { document: json, caPem };
  }

  async #call(request: ProviderRequest): Promise<{ status: number; json: JsonObject }> {
    const { status, body } = await this.callProvider(request).catch((error: Error) => {
      throw new ServiceUnavailableError(`The identity provider is unreachable: ${error.message}`);
    });
    try {
      const json: unknown = JSON.parse(body.toString());
      return { status, json: isJsonObject(json) ? json : {} };
    } catch {
      return { status, json: {} };
    }
  }
}

/** The page navigates to the authorization endpoint, so no other scheme may pass. */
function endpointOf(document: JsonObject, name: string): string {
  const url = document[name];
  if (typeof url === 'string' && url.startsWith('https://') && URL.canParse(url)) return url;
  throw new ServiceUnavailableError(`the OIDC discovery document has no https ${name}`);
}
