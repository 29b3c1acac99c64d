import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { execInPod } from '../../../cli/cluster/exec-in-pod.js';
import { KubeconfigBackend } from '../../../cli/commands/dashboard/kubeconfig-backend.js';
import { requestAnonymously } from '../../../cli/commands/doctor/anonymous-request.js';
import { ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { followInCommand } from '../../../client/follow-in-command.js';
import { kubeconfigEndpoint } from '../../../client/kubeconfig/kubeconfig-endpoint.js';
import { ApiRequests } from '../../../client/transport/api-requests.js';
import type { RetryPolicy } from '../../../client/transport/retry-rules.js';
import { setWarningOutput } from '../../../client/warnings.js';
import { retryRequests } from '../../../client/retry-requests.js';
import { FleetRecords } from '../../../fleet/state/fleet-records.js';
import { HttpProxy } from '../../../gateway/streams/proxy/http-proxy.js';
import { serveProxy } from '../../../features/federation/member-agent/transport/serve-proxy.js';
import type { Clock } from '../../../runtime/process/clock.js';
import { forwardProxy, listenForTest } from '../../harness/servers/forward-proxy.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';

type Answer = (response: ServerResponse) => unknown;

const json =
  (value: object): Answer =>
  (response) =>
    response.end(`${JSON.stringify(value)}\n`);
const ok = json({});
const reset: Answer = (response) => response.destroy();
const cut: Answer = (response) => response.write('{', () => response.destroy());
const status =
  (code: number, seconds?: number): Answer =>
  (response) =>
    response.writeHead(code, seconds === undefined ? {} : { 'retry-after': String(seconds) }).end();

/** The server repeats the last answer. The clock records pauses instead of waiting. */
async function aServer(t: ExecutionContext, ...answers: Answer[]) {
  const seen: IncomingMessage[] = [];
  const server = createServer((request, response) => (answers[seen.push(request) - 1] ?? answers.at(-1)!)(response));
  server.keepAliveTimeout = 0; // On a busy machine it would close the connection between two attempts.
  const port = await listenForTest(t, server);
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-client-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const pauses: number[] = [];
  const warnings: string[] = [];
  const now = () => pauses.reduce((sum, ms) => sum + ms, 0);
  const after: Clock['after'] = (ms, fn) => {
    pauses.push(ms);
    const timer = setImmediate(fn);
    return { cancel: () => clearImmediate(timer) };
  };
  const clock = { now, monotonic: now, after };
  const connect = (user: object = {}, fields: object = {}) => {
    const kubeconfig = path.join(directory, 'config');
    const cluster = { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true, ...fields };
    const contexts = [{ name: 'a', context: { cluster: 'a', user: 'a' } }];
    writeFileSync(
      kubeconfig,
      JSON.stringify({ clusters: [{ name: 'a', cluster }], users: [{ name: 'a', user }], contexts }),
    );
    return ClusterClient.connect({ kubeconfig, context: 'a' }, { clock, onWarning: (text) => warnings.push(text) });
  };
  const tokens = () => seen.map(({ headers }) => headers.authorization?.slice('Bearer '.length));
  return { server, port, directory, seen, tokens, pauses, warnings, clock, connect };
}

const backOff = [250, 500, 1_000, 2_000, 4_000, 4_000];
const retries: readonly [RetryPolicy, string, string, Answer, number[]][] = [
  ['standard', 'POST', '429 with Retry-After', status(429, 5), [5_000, 5_000]],
  ['standard', 'POST', '503 with Retry-After', status(503, 0), Array(10).fill(0)],
  ['standard', 'GET', 'a Retry-After of an hour', status(429, 3_600), []],
  ['standard', 'POST', '409 with Retry-After', status(409, 1), []],
  ['standard', 'POST', '504', status(504), []],
  ['standard', 'POST', '504 with Retry-After', status(504, 10), []],
  ['standard', 'GET', '504 with Retry-After', status(504, 10), [10_000]],
  ['standard', 'GET', '401', status(401), []],
  ['standard', 'GET', 'a redirect', status(302), []],
  ['standard', 'GET', 'a reset', reset, backOff],
  ['standard', 'GET', 'half a response', cut, backOff],
  ['standard', 'POST', 'a reset', reset, []],
  ['standard', 'DELETE', 'a reset', reset, []],
  ['standard', 'PATCH', 'half a response', cut, []],
  ['idempotent', 'PATCH', 'a reset', reset, backOff],
  ['idempotent', 'PATCH', '504', status(504), backOff],
  ['throttled', 'PUT', '429', status(429, 10), [10_000]],
  ['throttled', 'GET', '503', status(503, 1), []],
  ['throttled', 'GET', 'a reset', reset, []],
  ['never', 'GET', '429', status(429, 1), []],
];
for (const [retry, method, title, answer, expected] of retries)
  test(`the policy ${retry} retries a ${method} ${expected.length} times after ${title}`, async (t) => {
    const { connect, pauses, seen } = await aServer(t, answer);
    await t.throwsAsync((await connect()).json(method, '/', { retry }));
    t.deepEqual(pauses, expected);
    t.is(seen.length, expected.length + 1);
  });

test('a write is not repeated by a caller that has lost its leadership', async (t) => {
  const { connect, seen } = await aServer(t, status(429, 1));
  const client = await connect();
  const confirm = () => {
    if (seen.length > 0) throw new Error('deposed');
  };
  await t.throwsAsync(client.json('PUT', '/', { beforeRetry: confirm }), { message: 'deposed' });
  t.is(seen.splice(0).length, 1);
  const fenced = new ApiRequests(client.requests.endpoint, 'test', { beforeWrite: async () => confirm() });
  await t.throwsAsync(fenced.json('PUT', '/'), { message: 'deposed' });
  t.is(seen.length, 1);
});

test('a request that times out, or whose client is closed, is not repeated', async (t) => {
  const { connect, server, pauses } = await aServer(t, (response) => response.write('{'));
  const client = await connect();
  server.once('request', () => client.close());
  await t.throwsAsync(client.get('/'));
  await t.throwsAsync(client.json('GET', '/', { silenceMs: 50 }), { message: /no response within 0.05 s$/ });
  t.deepEqual(pauses, []);
});

test("a fleet's own retries recognize the client's errors, and its wait ends at the first change", async (t) => {
  const { connect } = await aServer(t, reset, status(503), ok, (response) => response.write('{"type":"ADDED"}\n'));
  const client = await connect();
  t.deepEqual(
    await retryRequests(
      () => client.json('PUT', '/'),
      async () => {},
    ),
    {},
  );
  await new FleetRecords(client).waitForChange('1', 3_600);
});

test('each warning is reported once, also that of a refused request', async (t) => {
  const warning = [
    '299 - "a \\"b\\", c", 299 - "d"',
    '110 - "stale"',
    Buffer.from('299 - "ë"').toString('latin1'),
    'x',
  ];
  const { connect, warnings } = await aServer(t, (response) =>
    response.setHeader('warning', warning).writeHead(429, { 'retry-after': '1' }).end(),
  );
  await t.throwsAsync((await connect()).get('/'), { instanceOf: ServerError });
  t.deepEqual(warnings, ['a "b", c', 'd', 'ë']);
});

/** Its token is the number of times that it has run. */
const countingPlugin = (directory: string, expiry = '') => ({
  exec: {
    command: '/bin/sh',
    args: [
      '-c',
      `echo >>"$0"; printf '{"status":{"token":"%s","expirationTimestamp":"${expiry}"}}' $(wc -l <"$0")`,
      path.join(directory, 'runs'),
    ],
  },
});

test("a plugin's token is used until the server rejects it", async (t) => {
  const { connect, directory, tokens } = await aServer(t, ok, status(401), ok, status(401));
  const client = await connect(countingPlugin(directory));
  await client.get('/');
  await client.json('POST', '/');
  await t.throwsAsync(client.get('/'), { instanceOf: ServerError });
  t.deepEqual(tokens(), ['1', '1', '2', '2', '3']);
});

test('concurrent requests renew an expired token once', async (t) => {
  const { connect, directory, tokens } = await aServer(t, ok);
  const client = await connect(countingPlugin(directory, '1971-01-01T00:00:00Z'));
  await Promise.all([client.get('/'), client.get('/')]);
  t.deepEqual(tokens(), ['2', '2']);
  t.is(readFileSync(path.join(directory, 'runs')).length, 2);
});

test("a plugin's output is limited", async (t) => {
  const { connect } = await aServer(t, ok);
  await t.throwsAsync(connect({ exec: { command: 'cat', args: ['/dev/zero'] } }), { message: /exceeds 1 MiB$/ });
});

test('a replaced token file is read again, in each spelling that a release has accepted', async (t) => {
  const { connect, directory, tokens, seen } = await aServer(t, status(401), ok);
  const file = path.join(directory, 'token');
  for (const field of ['tokenFile', 'token-file']) {
    seen.length = 0;
    writeFileSync(file, 'old');
    const client = await connect({ [field]: file });
    writeFileSync(file, 'new');
    await client.get('/');
    t.deepEqual(tokens(), ['old', 'new']);
  }
});

test('a token file is read again after ten seconds, even if the server still accepts the old token', async (t) => {
  const { connect, directory } = await aServer(t, ok);
  const tokenFile = path.join(directory, 'token');
  writeFileSync(tokenFile, 'old');
  const clock = new ManualClock();
  const endpoint = kubeconfigEndpoint((await connect({ tokenFile })).config, {}, clock);
  await endpoint();
  writeFileSync(tokenFile, 'new');
  await clock.advance(9_999);
  t.is((await endpoint()).authorization, 'Bearer old');
  await clock.advance(1);
  t.is((await endpoint()).authorization, 'Bearer new');
});

test('no credentials are sent without TLS, unless the cluster is marked as insecure', async (t) => {
  const { connect, tokens } = await aServer(t, ok);
  for (const isInsecure of [false, true])
    await (await connect({ token: 't' }, { 'insecure-skip-tls-verify': isInsecure })).get('/');
  t.deepEqual(tokens(), [undefined, 't']);
});

test('streams, the dashboard, the doctor and the proxy of a member use proxy-url', async (t) => {
  const { connect, port, seen } = await aServer(t, status(403));
  const { url, targets } = await forwardProxy(t, port);
  const client = await connect({}, { 'proxy-url': url });
  await t.throwsAsync(execInPod(client, '/pod', ['true'], {}), { instanceOf: ServerError });
  await t.throwsAsync(new KubeconfigBackend(client).identify());
  await requestAnonymously(client, '/');
  const bus = new MemoryBus();
  serveProxy(bus, 'eu', client.requests.endpoint);
  const request = { method: 'GET', target: '/api', headers: {}, body: undefined, identity: undefined };
  const target = { member: 'eu', open: { user: 'jane', groups: [] }, isTls: false, host: 'eu' };
  await new HttpProxy(bus).pass({ request, target, prefix: '', path: '/api' });
  t.deepEqual([seen.length, targets.length], [4, 4]);
});

test('a failing proxy is bypassed with a warning if a variable names it, but not if proxy-url does', async (t) => {
  const { connect, port, seen } = await aServer(t, ok);
  const proxy = `http://127.0.0.1:${(await aServer(t, reset)).port}`;
  await t.throwsAsync((await connect({}, { 'proxy-url': proxy })).json('POST', '/'), { message: /proxy 127/ });
  t.is(seen.length, 0);
  const lines: string[] = [];
  setWarningOutput((line) => lines.push(line));
  // This address reaches the test's server, but does not count as loopback.
  const { config } = await connect({}, { server: `http://0.0.0.0:${port}` });
  for (const env of [{ HTTP_PROXY: proxy, NO_PROXY: '0.0.0.0' }, { HTTP_PROXY: proxy }])
    await new ApiRequests(kubeconfigEndpoint(config, env), 'test').json('GET', '/');
  t.regex(lines.join('\n'), /^Warning: proxy 127.* add 0.0.0.0 to NO_PROXY$/);
});

const pods = { apiVersion: 'v1', kind: 'Pod', path: '/pods?' };
const aPod = (name: string, resourceVersion: string) => ({ metadata: { name, resourceVersion } });
const list = (resourceVersion: string, ...items: object[]) => json({ metadata: { resourceVersion }, items });

test("a command's watch resumes, lists again after 410, and ends when it is forbidden", async (t) => {
  const events = [json({ type: 'ADDED', object: aPod('b', '2') }), json({ type: 'ERROR', object: { code: 410 } })];
  const { connect, clock, seen } = await aServer(
    t,
    list('1', aPod('a', '1')),
    ...events,
    list('9', aPod('b', '8')),
    status(403),
  );
  const changes: string[] = [];
  const listener = (key: string, pod?: object) => changes.push(`${pod ? '+' : '-'}${key}`);
  await t.throwsAsync(followInCommand((await connect()).requests, pods, { listener }, undefined, clock), {
    instanceOf: ServerError,
  });
  t.deepEqual(changes, ['+a', '+b', '-a', '+b']);
  t.deepEqual(
    seen.map(({ url }) => url!.split('resourceVersion=')[1]),
    [undefined, '1', '2', undefined, '9'],
  );
});

test("a command's watch gives up after an outage of a minute", async (t) => {
  const { connect, clock } = await aServer(t, list('1'), status(502));
  await t.throwsAsync(followInCommand((await connect()).requests, pods, { listener() {} }, undefined, clock), {
    message: /502/,
  });
  t.is(Math.floor(clock.now() / 10_000), 6);
});

test('short outages of a quiet watch do not add up', async (t) => {
  const outage = [list('1'), ...Array<Answer>(20).fill(status(502))];
  const { connect, clock } = await aServer(t, ...outage, ...outage, ...outage, status(403));
  await t.throwsAsync(followInCommand((await connect()).requests, pods, { listener() {} }, undefined, clock), {
    message: /403/,
  });
  t.true(clock.now() > 100_000);
});

test('a watch that ends at once without an event is not repeated from the same version', async (t) => {
  const { connect, clock, seen } = await aServer(t, list('1'), status(200), list('9'), status(403));
  await t.throwsAsync(followInCommand((await connect()).requests, pods, { listener() {} }, undefined, clock));
  t.deepEqual(
    seen.map(({ url }) => url!.split('resourceVersion=')[1]),
    [undefined, '1', undefined, '9'],
  );
});

test('the error for an unknown certificate behind a proxy names the proxy as a cause', async (t) => {
  const { certificatePem: cert, keyPem: key } = await tlsFiles();
  const port = await listenForTest(t, https.createServer({ cert, key }));
  const { url } = await forwardProxy(t, port);
  const { connect } = await aServer(t, ok);
  const cluster = { server: `https://127.0.0.1:${port}`, 'proxy-url': url, 'insecure-skip-tls-verify': false };
  await t.throwsAsync((await connect({}, cluster)).get('/version'), { message: /If the proxy intercepts TLS/ });
});
