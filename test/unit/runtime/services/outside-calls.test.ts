import dns from 'node:dns';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http, { type RequestListener } from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import tls, { type TLSSocket } from 'node:tls';
import test, { type ExecutionContext } from 'ava';
import { download } from '../../../../server/dependencies/download.js';
import { Certificates } from '../../../../gateway/access/certificates.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { type HttpsCall, httpsCall } from '../../../../runtime/services/https-call.js';
import { RetryAfter } from '../../../../runtime/services/retry-after.js';
import { RedisLink } from '../../../../runtime/snapshots/redis/redis-link.js';
import { callIssuer } from '../../../../runtime/services/call-issuer.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import { forwardProxy, listenForTest } from '../../../harness/servers/forward-proxy.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { memoryRecords, tlsFiles } from '../../../harness/fixtures/tls-files.js';

const ports = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
const issued = await new Certificates(memoryRecords(), ports.clock, ports.random).ensure({
  dnsNames: ['shop.test'],
  addresses: ['127.0.0.1'],
});
const identity = { cert: issued.server.certificatePem, key: issued.server.keyPem };
const earlier = await tlsFiles();

// In this process, the machine trusts `identity`, Node trusts `earlier`, and every name has two loopback addresses.
const store = mkdtempSync(path.join(tmpdir(), 'troupe-trust-'));
writeFileSync(path.join(store, 'ca.pem'), issued.ca.certificatePem);
Object.assign(process.env, { SSL_CERT_FILE: path.join(store, 'ca.pem'), SSL_CERT_DIR: store });
tls.setDefaultCACertificates([earlier.caPem]);
test.after.always(() => rmSync(store, { recursive: true }));
const { lookup } = dns;
Object.assign(dns, {
  lookup(name: string, options: dns.LookupAllOptions, done: (error: Error | null, all: dns.LookupAddress[]) => void) {
    const all = ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
    return net.isIP(name) ? lookup(name, options, done) : process.nextTick(done, null, all);
  },
});
test.beforeEach(() => {
  for (const name of Object.keys(process.env)) if (/_proxy$/i.test(name)) delete process.env[name];
});

const echo: RequestListener = ({ url, headers, socket }, response) => {
  const location = url === '/loop' ? url : url!.split('?to=')[1];
  if (location) response.writeHead(302, { location });
  response.end(JSON.stringify({ url, name: (socket as TLSSocket).servername, ...headers }));
};
const serve = (t: ExecutionContext, keys = identity): Promise<number> =>
  listenForTest(t, https.createServer(keys, echo));
const bus = { openStream: () => Promise.reject(new Error('no nodes')) };
async function get(url: string, more: Partial<HttpsCall> = {}): Promise<Record<string, string>> {
  const { body } = await httpsCall(bus, { method: 'GET', url, tls: {}, timeoutMs: deadlineFor(), ...more });
  return JSON.parse(String(body));
}

test.serial("the machine's CAs are trusted beside Node's, unless the call has its own", async (t) => {
  const url = `https://shop.test:${await serve(t)}`;
  t.regex((await get(url))['user-agent']!, /^troupe\//);
  t.like(await get(`https://127.0.0.1:${await serve(t, { cert: earlier.certificatePem, key: earlier.keyPem })}`), {
    name: false,
  });
  await t.throwsAsync(get(url, { tls: { ca: earlier.caPem } }), { message: /certificate/ });
});

for (const scheme of ['http', 'https', 'socks5'] as const)
  test.serial(`TLS and plain requests pass a ${scheme} proxy, whose password no server or error shows`, async (t) => {
    const secure = await forwardProxy(t, await serve(t), scheme, identity);
    const plain = await forwardProxy(t, await listenForTest(t, http.createServer(echo)), scheme, identity);
    Object.assign(process.env, { HTTPS_PROXY: secure.url, http_proxy: plain.url });
    t.like(await get('https://shop.test/a'), { url: '/a', name: 'shop.test', 'proxy-authorization': undefined });
    t.like(await get('http://shop.test/a'), { url: '/a', 'proxy-authorization': undefined });
    await t.throwsAsync(get('https://other.test'), { message: /does not match/ });
    process.env['NO_PROXY'] = '*';
    await get('https://127.0.0.1', { proxyUrl: secure.url });
    t.deepEqual(secure.targets, ['shop.test:443', 'other.test:443', '127.0.0.1:443']);
    t.deepEqual(plain.targets, [scheme === 'socks5' ? 'shop.test:80' : 'http://shop.test/a']);
    const refused = get('https://shop.test', { proxyUrl: secure.url.replace('%40', '') });
    t.notRegex((await t.throwsAsync(refused, { message: /user and password in proxy-url$/ })).message, /hidden/);
  });

test.serial('a proxy that closes the connection or stays silent is named, and not bypassed', async (t) => {
  const url = `https://shop.test:${await serve(t)}`;
  const closing = await listenForTest(
    t,
    net.createServer((socket) => socket.resume().end('\x05')),
  );
  const silent = await listenForTest(t, net.createServer());
  for (const scheme of ['http', 'https', 'socks5']) {
    await t.throwsAsync(get(url, { proxyUrl: `${scheme}://127.0.0.1:${closing}` }), {
      message: /proxy \S+: (?!connection timed).+$/,
    });
    await t.throwsAsync(get(url, { proxyUrl: `${scheme}://127.0.0.1:${silent}`, timeoutMs: 50 }), {
      message: /proxy \S+: connection timed out$/,
    });
  }
});

test.serial('the loopback address, Services and their endpoints are reached without the proxy', async (t) => {
  const port = await listenForTest(t, http.createServer(echo));
  const proxy = await forwardProxy(t, port);
  process.env['HTTP_PROXY'] = proxy.url;
  for (const host of ['127.0.0.1', 'web.shop.svc', 'web.shop.svc.cluster.local']) await get(`http://${host}:${port}`);
  await get('http://shop.test', { to: { address: 'endpoint.test', port } });
  t.deepEqual(proxy.targets, []);
});

test.serial("only an issuer's documents follow redirects, and not to plain HTTP or the loopback address", async (t) => {
  const port = await serve(t);
  process.env['HTTPS_PROXY'] = (await forwardProxy(t, port)).url;
  const call = (target: string, more = {}) =>
    callIssuer({ url: `https://shop.test${target}`, caPem: undefined, ...more });
  t.like(JSON.parse(String((await call('/?to=/keys')).body)), { url: '/keys' });
  t.is((await call('/?to=/keys', { form: new URLSearchParams() })).status, 302);
  t.like(await get('https://shop.test/?to=/keys'), { url: '/?to=/keys' });
  await t.throwsAsync(call(`/?to=http://shop.test:${port}`), { message: /without HTTPS$/ });
  await t.throwsAsync(call(`/?to=https://127.0.0.1:${port}`), { message: /loopback address$/ });
  await t.throwsAsync(call('/loop'), { message: /more than 5 redirects$/ });
});

test.serial(
  "a download uses the proxy, the machine's CAs and its URL's login, which no other server gets",
  async (t) => {
    const port = await serve(t);
    const proxy = await forwardProxy(t, port);
    process.env['HTTPS_PROXY'] = proxy.url;
    const from = async (target: string): Promise<unknown> =>
      JSON.parse(String(await download(`https://a:b@shop.test/?to=${target}`, { bytesMax: 1000 })));
    t.like(await from('/helm'), { url: '/helm', host: 'shop.test', authorization: `Basic ${btoa('a:b')}` });
    t.like(await from('https://shop.test:8443/'), { host: 'shop.test:8443', authorization: undefined });
    t.is(proxy.targets.length, 4);
    await t.throwsAsync(from(`https://127.0.0.1:${port}`), { message: /loopback address$/ });
  },
);

test.serial('Redis gets the server name, and the failure of all addresses has a cause', async (t) => {
  const names: unknown[] = [];
  const server = tls.createServer(identity, (socket) => {
    names.push(socket.servername);
    socket.destroy();
  });
  const port = await listenForTest(t, server);
  const open = () =>
    RedisLink.open({ ...ports, url: `rediss://shop.test:${port}`, name: 'n', cluster: 'c', scripts: [] });
  await t.throwsAsync(open());
  t.deepEqual(names, ['shop.test']);
  server.close();
  await t.throwsAsync(open(), { message: /refused/i });
  await t.throwsAsync(get(`https://shop.test:${port}`), { message: /127.0.0.2:\d+: connect: connection refused$/ });
});

test('Retry-After pauses calls, for at most a minute', async (t) => {
  const soon = new Date(new ManualClock().now() + 20_000).toUTCString();
  for (const [header, seconds] of [
    ['5', 5],
    [soon, 20],
    ['86400', 60],
    ['soon', 0],
  ] as const) {
    const clock = new ManualClock();
    const retryAfter = new RetryAfter(clock);
    await retryAfter.call(async () => ({ status: 429, headers: { 'retry-after': header } }));
    let waited = 0;
    for (; (await retryAfter.call(async () => ({ status: 200 }))).status === 429; waited++) await clock.advance(1000);
    t.is(waited, seconds);
  }
});
