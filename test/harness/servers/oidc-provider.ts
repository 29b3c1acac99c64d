/** A local OpenID Connect provider that logs in `jane` without asking. It checks PKCE and rotates refresh tokens. */
import { hash, randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { signedBy, tokenIssuer, type TokenIssuerServer } from './token-issuer.js';

export const OIDC_CLIENT = { id: 'dashboard', secret: 'a+secret/with:signs' };

export class OidcProvider {
  /** The queries of the authorization requests. */
  readonly requests: URLSearchParams[] = [];
  readonly refreshTokens = new Set<string>();
  refreshCount = 0;
  /** If set, logins are refused with this description. */
  refusal: string | undefined;
  issuer!: TokenIssuerServer;
  readonly #codes = new Map<string, URLSearchParams>();

  static async start(t: Parameters<typeof tokenIssuer>[0]): Promise<OidcProvider> {
    const provider = new OidcProvider();
    provider.issuer = await tokenIssuer(t, (request, response) => void provider.#answer(request, response));
    return provider;
  }

  /** An AuthenticationConfiguration that maps `jane` to `sso:jane`. */
  get configuration(): string {
    const issuer = { url: this.issuer.url, certificateAuthority: this.issuer.caPem, audiences: [OIDC_CLIENT.id] };
    const jwt = [{ issuer, claimMappings: { username: { claim: 'sub', prefix: 'sso:' } } }];
    return JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration', jwt });
  }

  idToken(claims: object = {}): string {
    const exp = Math.floor(Date.now() / 1000) + 3_600;
    return signedBy(this.issuer.key, { iss: this.issuer.url, aud: OIDC_CLIENT.id, sub: 'jane', exp, ...claims });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url!, this.issuer.url);
    if (pathname === '/authorize')
      return void response.writeHead(302, { location: this.#authorize(searchParams) }).end();
    const isClient =
      request.headers.authorization === `Basic ${btoa(`dashboard:${encodeURIComponent(OIDC_CLIENT.secret)}`)}`;
    const claims = isClient ? this.#redeem(new URLSearchParams(await text(request))) : undefined;
    if (!claims) return void response.writeHead(400).end(JSON.stringify({ error: 'invalid_grant' }));
    const refreshToken = randomUUID();
    this.refreshTokens.add(refreshToken);
    response.end(JSON.stringify({ id_token: this.idToken(claims), refresh_token: refreshToken }));
  }

  #authorize(query: URLSearchParams): string {
    const code = randomUUID();
    this.requests.push(query);
    this.#codes.set(code, query);
    const answer: Record<string, string> = this.refusal
      ? { error: 'access_denied', error_description: this.refusal }
      : { code };
    return `${query.get('redirect_uri')}?${new URLSearchParams({ ...answer, state: query.get('state')! }).toString()}`;
  }

  /** Returns the token's own claims, or undefined for an invalid grant. */
  #redeem(form: URLSearchParams): object | undefined {
    if (form.get('grant_type') === 'refresh_token') {
      if (!this.refreshTokens.delete(form.get('refresh_token')!)) return undefined;
      this.refreshCount++;
      return {};
    }
    const query = this.#codes.get(form.get('code')!);
    this.#codes.delete(form.get('code')!);
    const isValid =
      query?.get('code_challenge_method') === 'S256' &&
      query.get('code_challenge') === hash('sha256', form.get('code_verifier') ?? '', 'base64url') &&
      query.get('redirect_uri') === form.get('redirect_uri');
    return isValid ? { nonce: query.get('nonce') } : undefined;
  }
}
