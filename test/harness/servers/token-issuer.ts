/** A local OpenID Connect issuer that publishes its keys over HTTPS and signs any claims that the test gives it. */
import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tlsFiles } from '../fixtures/tls-files.js';

export interface TestKey {
  readonly jwk: object;
  readonly privateKey: KeyObject;
  readonly id: string;
}

export function aKey(id: string): TestKey {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return { id, privateKey, jwk: { kid: id, use: 'sig', alg: 'ES256', ...publicKey.export({ format: 'jwk' }) } };
}

const encoded = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');

export function signedBy({ id, privateKey }: TestKey, claims: object, header: object = {}): string {
  const text = `${encoded({ alg: 'ES256', typ: 'JWT', kid: id, ...header })}.${encoded(claims)}`;
  const signature = sign('sha256', Buffer.from(text), { key: privateKey, dsaEncoding: 'ieee-p1363' });
  return `${text}.${signature.toString('base64url')}`;
}

export interface TokenIssuerServer {
  readonly url: string;
  readonly caPem: string;
  readonly key: TestKey;
}

/** Stops with the test. `onOther` answers the authorization and token endpoints. */
export async function tokenIssuer(
  t: { teardown(end: () => void): void },
  onOther?: RequestListener,
): Promise<TokenIssuerServer> {
  const { certificatePem: cert, keyPem, caPem } = await tlsFiles();
  const key = aKey('one');
  const server = createServer({ cert, key: keyPem }, (request, response) => {
    const answers: Readonly<Record<string, object>> = {
      '/.well-known/openid-configuration': {
        issuer: url,
        jwks_uri: `${url}/keys`,
        authorization_endpoint: `${url}/authorize`,
        token_endpoint: `${url}/token`,
        scopes_supported: ['openid', 'groups', 'offline_access'],
      },
      '/keys': { keys: [key.jwk] },
    };
    const answer = answers[request.url ?? ''];
    if (!answer && onOther) return onOther(request, response);
    response.writeHead(answer ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(answer ?? {}));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  t.teardown(() => {
    server.closeAllConnections();
    server.close();
  });
  return { url, caPem, key };
}
