/** `oidc-provider` on the loopback address, with a login form of its own that asks only for a name. */
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import Provider, { type ClientMetadata, type Configuration, type JWK } from 'oidc-provider';
import { tlsFiles } from '../fixtures/tls-files.js';

const FORM = '<title>Log in</title><form method="post"><label>Name <input name="name"></label></form>';
const HOUR_SECONDS = 3_600;
/** The package's own store, which has no declarations. */
const STORE_MODULE = 'oidc-provider/lib/adapters/memory_adapter.js';
const { createMemoryAdapter }: { createMemoryAdapter: () => Configuration['adapter'] } = await import(STORE_MODULE);

export class RealOidcProvider {
  /** By user. */
  readonly groups = new Map<string, readonly string[]>();
  /** The clients of the grants that were revoked. */
  readonly revoked: string[] = [];
  url = '';
  caPem = '';
  readonly #adapter = createMemoryAdapter();
  #keys: readonly JWK[] = [];
  #listener!: RequestListener;

  /** Call `configure` next. */
  static async start(t: { teardown(stop: () => void): void }): Promise<RealOidcProvider> {
    const real = new RealOidcProvider();
    const { certificatePem: cert, keyPem: key, caPem } = await tlsFiles();
    const server = createServer({ cert, key }, (request, response) => real.#listener(request, response));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => server.close().closeAllConnections());
    return Object.assign(real, { caPem, url: `https://127.0.0.1:${(server.address() as AddressInfo).port}` });
  }

  /** Each call adds a signing key, which signs from then on. Logins stay valid. Each refresh token works once. */
  configure(clients: readonly ClientMetadata[]): void {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    this.#keys = [{ ...privateKey.export({ format: 'jwk' }), kid: randomUUID() }, ...this.#keys];
    const lifetimes = ['AccessToken', 'Grant', 'IdToken', 'Interaction', 'RefreshToken', 'Session'];
    const provider = new Provider(this.url, {
      clients: clients.map((client) => ({ grant_types: ['authorization_code', 'refresh_token'], ...client })),
      adapter: this.#adapter,
      jwks: { keys: [...this.#keys] },
      cookies: { keys: ['for tests'] },
      claims: { email: ['email', 'email_verified'], groups: ['groups'] },
      conformIdTokenClaims: false,
      rotateRefreshToken: true,
      ttl: Object.fromEntries(lifetimes.map((name) => [name, HOUR_SECONDS])),
      features: { devInteractions: { enabled: false }, revocation: { enabled: true } },
      findAccount: (_context, sub) => ({
        accountId: sub,
        claims: () => ({ sub, email: `${sub}@example.com`, email_verified: true, groups: this.groups.get(sub) }),
      }),
    });
    provider.on('grant.revoked', ({ oidc }) => void this.revoked.push(oidc.client?.clientId ?? ''));
    const callback = provider.callback();
    this.#listener = (request, response) =>
      void (request.url?.startsWith('/interaction/')
        ? interact(provider, request, response)
        : callback(request, response));
  }
}

/** Grants all requested scopes. */
async function interact(provider: Provider, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (request.method === 'GET') return void response.writeHead(200, { 'content-type': 'text/html' }).end(FORM);
  const accountId = new URLSearchParams(await text(request)).get('name') ?? '';
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: String(params['client_id']) });
  grant.addOIDCScope(String(params['scope']));
  await provider.interactionFinished(request, response, {
    login: { accountId },
    consent: { grantId: await grant.save() },
  });
}
