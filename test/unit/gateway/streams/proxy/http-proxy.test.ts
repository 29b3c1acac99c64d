import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import test from 'ava';
import { MemoryBus } from '../../../../../bus/memory-bus.js';
import { toDuplex } from '../../../../../bus/stream-duplex.js';
import { nodeStreamSubject } from '../../../../../bus/subjects.js';
import type { ApiRequest } from '../../../../../gateway/api-request.js';
import type { ProxyCall } from '../../../../../gateway/proxy-port.js';
import { HttpProxy } from '../../../../../gateway/streams/proxy/http-proxy.js';
import { StatusError } from '../../../../../schemas/errors.js';
import { certificateFor } from '../../../../harness/cluster/ingress-proxy-fixture.js';
import { FakeSink } from '../../../../harness/stage/gateway-fakes.js';

const prefix = '/api/v1/namespaces/n/pods/p:8080/proxy';
const open = { kind: 'portForward', namespace: 'n', pod: 'p', uid: 'u', port: 8080 } as const;
const target = { node: 'n1', open, isTls: false, host: '10.1.2.3:8080' };

/** A proxy to a pod that serves requests with `answer`. */
function proxyTo(answer: (request: IncomingMessage, response: ServerResponse) => void): HttpProxy {
  const bus = new MemoryBus();
  const server = createServer(answer);
  bus.serveStreams(nodeStreamSubject('n1'), (_open, stream) => server.emit('connection', toDuplex(stream, 1)));
  return new HttpProxy(bus);
}

function aCall(path: string, request: Partial<ApiRequest> = {}): ProxyCall {
  const whole = { method: 'GET', target: prefix + path, headers: {}, body: undefined, identity: undefined, ...request };
  return { request: whole, target, prefix, path };
}

async function said(proxy: HttpProxy, call: ProxyCall) {
  const response = await proxy.pass(call);
  const sink = new FakeSink();
  const ended = new Promise<void>((resolve) => sink.onClose(resolve));
  response.run!(sink);
  await ended;
  return { ...response, ending: sink.ending, text: Buffer.concat(sink.writes).toString() };
}

const echo = proxyTo((request, response) => {
  const chunks: Buffer[] = [];
  request.on('data', (chunk: Buffer) => chunks.push(chunk));
  request.on('end', () => {
    response.writeHead(207, { 'x-kept': 'yes', connection: 'close, x-hop', 'x-hop': 'no' });
    const { method, url, headers } = request;
    response.end(JSON.stringify({ method, url, headers, body: Buffer.concat(chunks).toString() }));
  });
});

test('an invalid HTTP status code is an error', async (t) => {
  const odd = proxyTo((_request, response) => response.writeHead(999).end());
  await t.throwsAsync(odd.pass(aCall('/')), { instanceOf: StatusError, message: /responded with status code 999/ });
});

test('a page with many unclosed tags is rewritten in a single pass', async (t) => {
  const pages = `<a onclick="if(i<3)go()" href="/x">${'<a '.repeat(300_000)}`;
  const odd = proxyTo((_request, response) => response.writeHead(200, { 'content-type': 'text/html' }).end(pages));
  t.is((await said(odd, aCall('/'))).text, pages.replace('"/x"', `"${prefix}/x"`));
});

test('method, path, query, body and headers are forwarded, except credentials and hop-by-hop headers', async (t) => {
  const headers = {
    authorization: 'Bearer secret',
    'impersonate-user': 'bob',
    ':authority': 'api:6443',
    accept: 'x/y',
    te: 'trailers',
    'content-length': '5',
  };
  for (const method of ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']) {
    const body = Readable.from([Buffer.from('he'), Buffer.from('llo')]);
    const call = aCall('/a%2Fb/?q=%20x', { method, headers, live: { body, onDisconnect: () => {} } });
    const answer = await said(echo, call);
    t.is(answer.status, 207);
    t.is(answer.headers['x-kept'], 'yes');
    t.is(answer.headers['x-hop'], undefined);
    const seen = JSON.parse(answer.text);
    t.deepEqual([seen.method, seen.url, seen.body], [method, '/a%2Fb/?q=%20x', 'hello']);
    t.is(seen.headers.authorization, undefined);
    t.is(seen.headers['impersonate-user'], undefined);
    t.is(seen.headers.te, undefined);
    t.is(seen.headers.accept, 'x/y');
    t.is(seen.headers.host, 'api:6443');
    t.is(seen.headers['x-forwarded-uri'], `${prefix}/a%2Fb/`);
  }
});

test('an aggregated server gets only the identity headers of the gateway, and bodies of unknown length', async (t) => {
  const headers = { 'x-remote-user': 'root', 'x-remote-group': 'system:masters', 'x-remote-extra-a': 'b' };
  const live = { body: Readable.from([Buffer.from('hello')]), onDisconnect: () => {} };
  const request = { method: 'DELETE', headers, live };
  const asker = { 'x-remote-user': 'bob', 'x-remote-group': ['a', 'b'], host: 's.n.svc:443' };
  const seen = JSON.parse((await said(echo, { ...aCall('/', request), identityHeaders: asker })).text);
  t.is(seen.body, 'hello');
  t.deepEqual(
    [
      seen.headers['x-remote-user'],
      seen.headers['x-remote-group'],
      seen.headers['x-remote-extra-a'],
      seen.headers.host,
    ],
    ['bob', 'a, b', undefined, 's.n.svc:443'],
  );
});

test('redirects and links are rewritten to the proxy path, except those to other hosts', async (t) => {
  const links =
    '<a class="x" href="/x">x</a> <img src=\'http://10.1.2.3:8080/i.png\'> <a href="http://other/y">é</a> <a href="rel">';
  const proxy = proxyTo(({ url }, response) => {
    if (url === '/moved') response.writeHead(302, { location: 'http://10.1.2.3:8080/there/?a=b' }).end();
    else response.writeHead(200, { 'content-type': 'text/html', 'content-encoding': 'gzip' }).end(gzipSync(links));
  });
  t.is((await said(proxy, aCall('/moved'))).headers['location'], `${prefix}/there/?a=b`);
  const page = await said(proxy, aCall('/'));
  t.is(page.headers['content-encoding'], undefined);
  t.is(
    page.text,
    `<a class="x" href="${prefix}/x">x</a> <img src='${prefix}/i.png'> <a href="http://other/y">é</a> <a href="rel">`,
  );
});

test('a large response arrives in full, and a truncated one is aborted', async (t) => {
  const proxy = proxyTo(({ url }, response) => {
    response.write('x'.repeat(1_000_000), () => (url === '/whole' ? response.end() : response.destroy()));
  });
  const whole = await said(proxy, aCall('/whole'));
  t.deepEqual([whole.text.length, whole.ending], [1_000_000, 'end']);
  t.is((await said(proxy, aCall('/broken'))).ending, 'abort');
});

test('an unreachable pod results in ServiceUnavailable with the Kubernetes message', async (t) => {
  const bus = new MemoryBus();
  const away = await t.throwsAsync<StatusError>(new HttpProxy(bus).pass(aCall('/')), { instanceOf: StatusError });
  t.is(away?.code, 503);
  t.regex(away?.message ?? '', /^error trying to reach service: error dialing backend: /);
  bus.serveStreams(nodeStreamSubject('n1'), (_open, stream) => stream.close(new Error('connection refused')));
  const refused = await t.throwsAsync<StatusError>(new HttpProxy(bus).pass(aCall('/')), { instanceOf: StatusError });
  t.is(refused?.message, 'error trying to reach service: connection refused');
});

/** A proxy to a pod that responds to every request with these raw bytes. */
const proxyToRaw = (bytes: string): HttpProxy => proxyTo(({ socket }) => socket.end(bytes, 'latin1'));

test('header lines may end in a bare LF, as in the responses of shell scripts', async (t) => {
  for (const bytes of ['HTTP/1.1 200 OK\nX-A: b\nContent-Length: 2\n\nhi', 'HTTP/1.0 200 OK\r\nX-A: b\n\nhi'])
    t.like(await said(proxyToRaw(bytes), aCall('/')), { status: 200, headers: { 'x-a': 'b' }, text: 'hi' });
});

test('a backend cannot pass on a false length or control characters', async (t) => {
  const both = 'HTTP/1.1 200 OK\nContent-Length: 1\nTransfer-Encoding: chunked\n\n2\r\nhi\r\n0\r\n\r\n';
  const { headers, text } = await said(proxyToRaw(both), aCall('/'));
  t.deepEqual([headers['content-length'], text], [undefined, 'hi']);
  const odd = proxyToRaw('HTTP/1.1 200 OK\nX-A: b\u0001c\n\n');
  await t.throwsAsync(odd.pass(aCall('/')), { instanceOf: StatusError, message: /malformed HTTP response/ });
});

test('a page whose rewritten links would take gigabytes passes unchanged', async (t) => {
  const html = '<a href=/>'.repeat(50_000);
  const proxy = proxyTo((_request, response) => response.writeHead(200, { 'content-type': 'text/html' }).end(html));
  const long = `/api/v1/namespaces/n/services/web:${'0'.repeat(12_000)}80/proxy`;
  t.true((await said(proxy, { ...aCall('/'), prefix: long })).text === html);
});

test("a certificate is checked against the target's IP address", async (t) => {
  const { chain, key } = certificateFor('localhost');
  const server = createTlsServer({ cert: chain, key }, (_request, response) => response.end());
  const bus = new MemoryBus();
  bus.serveStreams(nodeStreamSubject('n1'), (_open, stream) => server.emit('connection', toDuplex(stream, 1)));
  const secure = { ...target, isTls: true, tls: { ca: chain, host: '10.1.2.3', servername: '' } };
  await t.throwsAsync(new HttpProxy(bus).pass({ ...aCall('/'), target: secure }), {
    message: /IP: 10\.1\.2\.3 is not in/,
  });
});
