/** The checks of certificate chains that an Ingress requests: of its clients, and of its backends. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TLSSocket } from 'node:tls';
import type { ExecutionContext } from 'ava';
import { echoOf, proxyTest, serveSite } from '../../harness/cluster/ingress-site.js';

/** Returns a function that makes a certificate. Each can issue others. */
function certificateMaker(t: ExecutionContext) {
  const cwd = mkdtempSync(path.join(tmpdir(), 'troupe-chains-'));
  t.teardown(() => rmSync(cwd, { recursive: true }));
  const read = (name: string) => readFileSync(path.join(cwd, name), 'utf8');
  return (name: string, issuer?: string) => {
    const own = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key -out ${name}.crt`;
    const signed = issuer ? ` -CA ${issuer}.crt -CAkey ${issuer}.key` : '';
    const line = `req -x509 ${own} -subj /CN=${name} -addext subjectAltName=DNS:${name}${signed}`;
    execFileSync('openssl', line.split(' '), { cwd, stdio: 'pipe' });
    return { cert: read(`${name}.crt`), key: read(`${name}.key`) };
  };
}

proxyTest('auth-tls-verify-depth limits the intermediate CAs of a client, and a root does not count', async (t) => {
  const make = certificateMaker(t);
  const root = make('root');
  const first = make('first', 'root');
  const second = make('second', 'first');
  const client = (issuer: string, ...chain: { cert: string }[]) => {
    const { cert, key } = make(`of-${issuer}`, issuer);
    return { key, cert: [cert, ...chain.map((one) => one.cert)].join('') };
  };
  const clients = [
    client('root'),
    client('first', first),
    client('first', first, root),
    client('second', second, first),
  ];
  const mutual = (host: string, more = {}) => ({ host, annotations: { 'auth-tls-secret': 'ca', ...more } });
  const { ask, status } = await serveSite(t, {
    ingresses: [
      mutual('zero.example', { 'auth-tls-verify-depth': '0' }),
      mutual('one.example', { 'auth-tls-verify-depth': '1' }),
      mutual('two.example', { 'auth-tls-verify-depth': '2' }),
      mutual('default.example'),
      mutual('invalid.example', { 'auth-tls-verify-depth': 'one' }),
      mutual('told.example', { 'auth-tls-verify-depth': '1', 'auth-tls-verify-client': 'optional_no_ca' }),
    ],
    secrets: { 'shop/ca': { 'ca.crt': root.cert } },
  });
  const statuses = (host: string) =>
    Promise.all(clients.map((connection) => status('/', { host, isTls: true, connection })));
  t.deepEqual(await statuses('zero.example'), [200, 400, 400, 400]);
  t.deepEqual(await statuses('one.example'), [200, 200, 200, 400]);
  t.deepEqual(await statuses('two.example'), [200, 200, 200, 200]);
  t.deepEqual(await statuses('default.example'), [200, 200, 200, 400]);
  t.deepEqual(await statuses('invalid.example'), [503, 503, 503, 503]);
  const told = await ask('/', { host: 'told.example', isTls: true, connection: clients[3]! });
  t.is(echoOf(told).headers['ssl-client-verify'], 'FAILED:22');
});

proxyTest('with proxy-ssl-verify, only a backend with a valid certificate gets requests', async (t) => {
  const make = certificateMaker(t);
  const [ca, stranger] = [make('ca'), make('stranger')];
  const proxy = make('proxy', 'ca');
  const options = { ...make('secure.shop.svc', 'ca'), ca: ca.cert, requestCert: true, rejectUnauthorized: false };
  const served: string[] = [];
  const server = https.createServer(options, ({ socket, headers }, response) => {
    served.push(headers.host!.replace(/\..*/, ''));
    response.end(String((socket as TLSSocket).authorized));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const verified = { 'backend-protocol': 'HTTPS', 'proxy-ssl-verify': 'on', 'proxy-ssl-secret': 'shop/ca' };
  const differences: Record<string, Record<string, string>> = {
    valid: {},
    mutual: { 'proxy-ssl-secret': 'mutual' },
    unverified: { 'proxy-ssl-secret': 'mutual', 'proxy-ssl-verify': 'off', 'proxy-ssl-name': 'other.example' },
    'other-ca': { 'proxy-ssl-secret': 'stranger' },
    'other-name': { 'proxy-ssl-name': 'other.example' },
    'missing-secret': { 'proxy-ssl-secret': 'missing' },
    'no-secret': { 'proxy-ssl-secret': '' },
    'invalid-switch': { 'proxy-ssl-verify': 'true' },
    'invalid-name': { 'proxy-ssl-name': '$host' },
    depth: { 'proxy-ssl-verify-depth': '1' },
    plain: { 'backend-protocol': 'HTTP' },
  };
  const { ask, refused } = await serveSite(t, {
    ingresses: Object.entries(differences).map(([name, own]) => ({
      host: `${name}.example`,
      to: 'secure',
      annotations: { ...verified, ...own },
    })),
    services: { 'shop/secure': (server.address() as AddressInfo).port },
    secrets: {
      'shop/ca': { 'ca.crt': ca.cert },
      'shop/mutual': { 'ca.crt': ca.cert, 'tls.crt': proxy.cert, 'tls.key': proxy.key },
      'shop/stranger': { 'ca.crt': stranger.cert },
    },
  });
  t.deepEqual(refused, []);
  const answers = await Promise.all(Object.keys(differences).map((name) => ask('/', { host: `${name}.example` })));
  t.deepEqual(served.toSorted(), ['mutual', 'unverified', 'valid']);
  t.deepEqual(
    answers.slice(0, 3).map(({ body }) => body),
    ['false', 'true', 'true'],
    'whether the proxy has presented a valid certificate',
  );
  for (const { headers } of answers.slice(5)) t.is(headers['x-troupe-edge'], 'closed');
});
