/** Basic authentication and external authentication. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ExecutionContext } from 'ava';
import { echoOf, proxyTest, serveSite } from '../../harness/cluster/ingress-site.js';

const basic = (user: string, password: string) => ({
  headers: { authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}` },
});
const login = { 'auth-type': 'basic', 'auth-secret': 'users' };

/** Written by htpasswd with -m, -B, -s and -d; nginx documents the other two formats. The password is `secret`. */
const HASHES = {
  apr1: '$apr1$qGa9rrtT$j4QtO4xm0LXZqbeKkzpiy.',
  bcrypt: '$2y$05$RK3uCGQN2UP5bSEZ/LiqVOJNIw.nyR1oWH6Y7fKqsxzNZ.EPs5.NC',
  sha: '{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=',
  des: 'ChZqVU/lCtpE.',
  ssha: '{SSHA}xec1GcG2LK/VyJQ+ScfCJBjPq1EAc/9s',
  plain: '{PLAIN}secret',
};
const LONG = {
  password: 'pä:ss word that is longer than two digests of MD5',
  hash: '$apr1$I5AS5yhY$9F9zOwEuuHMpyCvfk9NMr0',
};

proxyTest('every htpasswd hash format accepts only the correct password', async (t) => {
  const lines = Object.entries({ ...HASHES, long: LONG.hash }).map(([name, hash]) => `${name}:${hash}:a comment`);
  const auth = `\uFEFF${lines.join('\r\n')}\r\n#off:{PLAIN}secret\r\n`;
  const { status, ask } = await serveSite(t, {
    ingresses: [{ annotations: login }],
    secrets: { 'shop/users': { auth } },
  });
  for (const user of Object.keys(HASHES))
    for (const [password, expected] of [
      ['secret', 200],
      ['Secret', 401],
      ['', 401],
      ['secret', 200],
    ] as const)
      t.is(await status('/', basic(user, password)), expected, `${user}:${password}`);
  t.is(await status('/', basic('long', LONG.password)), 200);
  for (const user of ['nobody', '#off', '']) t.is(await status('/', basic(user, 'secret')), 401);
  t.is((await ask()).headers['www-authenticate'], 'Basic realm="Authentication Required"');
  t.is(echoOf(await ask('/', basic('apr1', 'secret'))).headers['authorization'], undefined);
});

proxyTest('satisfy: any admits by address or by password', async (t) => {
  const annotations = { ...login, 'allowlist-source-range': '127.0.0.2', 'denylist-source-range': '127.0.0.3' };
  const { status } = await serveSite(t, {
    ingresses: ['any', 'all'].map((satisfy) => ({
      host: `${satisfy}.example`,
      annotations: { ...annotations, satisfy },
    })),
    secrets: { 'shop/users': { ann: HASHES.apr1 } },
  });
  const statuses = (host: string, more = {}) =>
    Promise.all(
      [1, 2, 3].map((last) => status('/', { host, connection: { localAddress: `127.0.0.${last}` }, ...more })),
    );
  t.deepEqual(await statuses('any.example'), [401, 200, 403]);
  t.deepEqual(await statuses('any.example', basic('ann', 'secret')), [200, 200, 403]);
  t.deepEqual(await statuses('all.example'), [403, 401, 403]);
  t.deepEqual(await statuses('all.example', basic('ann', 'secret')), [403, 200, 403]);
});

/** Behaves as oauth2-proxy does: /oauth2/start logs in and redirects back, and /oauth2/auth checks the cookie. */
async function startAuthServer(t: ExecutionContext) {
  const seen: http.IncomingMessage[] = [];
  const server = http.createServer((request, response) => {
    seen.push(request);
    const { pathname, searchParams } = new URL(request.url!, 'http://auth');
    const session = /session=(\w+)/.exec(request.headers.cookie ?? '')?.[1];
    if (pathname === '/oauth2/start')
      response.writeHead(302, { location: searchParams.get('rd')!, 'set-cookie': 'session=ann' });
    else if (session === 'ann') response.writeHead(202, { 'x-auth-request-user': 'ann', 'set-cookie': ['a=1', 'b=2'] });
    else response.writeHead(Number(session ?? 401), { 'www-authenticate': 'Bearer', location: '/elsewhere' });
    response.end('a body');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const stop = () => server.close().closeAllConnections();
  t.teardown(stop);
  return { port: (server.address() as AddressInfo).port, seen, stop };
}

const session = (value: string, more = {}) => ({ headers: { cookie: `session=${value}`, ...more } });

for (const url of [
  'https://$host/oauth2/auth',
  'https://a.example/oauth2/auth',
  'http://proxy.auth.svc.cluster.local:8080/oauth2/auth',
])
  proxyTest(`a login through ${url} works, and the site fails closed while the auth server is down`, async (t) => {
    const auth = await startAuthServer(t);
    const annotations = {
      'auth-url': url,
      'auth-signin': 'http://$host/oauth2/start',
      'auth-response-headers': 'X-Auth-Request-User, X-Auth-Request-Groups',
    };
    const { ask, status, warnings } = await serveSite(t, {
      ingresses: [{ annotations }, { namespace: 'auth', path: '/oauth2', to: 'proxy' }],
      services: { 'auth/proxy': auth.port },
      place: { settings: { allowsUnderscores: true } },
    });
    t.deepEqual(warnings, []);
    const first = await ask('/cart?a=1&b=%20');
    t.is(first.headers.location, 'http://a.example/oauth2/start?rd=http://a.example%2Fcart%3Fa%3D1%26b%3D%2520');
    const back = await ask(first.headers.location!.replace('http://a.example', ''));
    t.deepEqual(
      [back.headers.location, back.headers['set-cookie']],
      ['http://a.example/cart?a=1&b=%20', ['session=ann']],
    );

    const forged = { 'x-auth-request-groups': 'admins', x_auth_request_user: 'root', 'x-forwarded-uri': '/public' };
    const page = await ask('/cart?a=1', { ...session('ann', forged), method: 'POST', body: 'x'.repeat(100_000) });
    const { headers } = echoOf(page);
    t.deepEqual(
      Object.keys(headers).filter((name) => /auth.request/.test(name)),
      ['x-auth-request-user'],
    );
    t.like(headers, { 'x-auth-request-user': 'ann', 'content-length': '100000' });
    t.deepEqual(page.headers['set-cookie'], ['a=1', 'b=2']);
    t.like(auth.seen.at(-1), {
      method: 'GET',
      url: '/oauth2/auth',
      headers: {
        'x-original-url': 'http://a.example/cart?a=1',
        'x-original-method': 'POST',
        'x-forwarded-host': 'a.example',
        'x-real-ip': '127.0.0.1',
        'x-request-id': headers['x-request-id'],
        'x-forwarded-uri': undefined,
        'content-length': undefined,
      },
    });
    t.deepEqual(
      await Promise.all(['403', '302', '404', '500'].map((one) => status('/', session(one)))),
      [403, 500, 500, 500],
    );

    auth.stop();
    const closed = await ask('/cart', session('ann'));
    t.deepEqual([closed.status, closed.headers['x-troupe-edge']], [500, 'auth-failed']);
  });

proxyTest('an unusable auth-url fails closed', async (t) => {
  const auth = await startAuthServer(t);
  // Every name resolves to the node's loopback address, where the server would admit the client.
  const dns = createSocket('udp4').on('message', (query, { port, address }) => {
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const [head, record] = ['81800001000100000000', 'c00c000100010000003c00047f000001'].map((hex) =>
      Buffer.from(hex, 'hex'),
    );
    dns.send([query.subarray(0, 2), head!, question, record!], port, address);
  });
  await once(dns.bind(0, '127.0.0.1'), 'listening');
  t.teardown(() => void dns.close());
  const urls: Record<string, number> = {
    'http://$host/auth': 500,
    [`http://127.0.0.1:${auth.port}/`]: 500,
    [`http://[::ffff:127.0.0.1]:${auth.port}/`]: 500,
    [`https://login.example:${auth.port}/`]: 500,
    [`http://login.example:${auth.port}/`]: 500,
    'http://missing.auth.svc/': 503,
    'http://$http_x_server/': 503,
    'ftp://proxy/': 503,
    'http://proxy.auth:8080/$unknown': 503,
    'http://proxy.auth:8080/': 200,
  };
  const { status, ask, refused } = await serveSite(t, {
    ingresses: Object.keys(urls).map((url, index) => ({ host: `h${index}.example`, annotations: { 'auth-url': url } })),
    services: { 'auth/proxy': auth.port },
    place: { nameservers: [`127.0.0.1:${dns.address().port}`] },
  });
  t.deepEqual(refused, []);
  for (const [index, [url, expected]] of Object.entries(urls).entries())
    t.is(await status('/', { host: `h${index}.example`, ...session('ann') }), expected, url);
  t.is(auth.seen.length, 1);
  t.like(await ask('/', { host: 'h9.example' }), { status: 401, headers: { 'www-authenticate': 'Bearer' } });
});
