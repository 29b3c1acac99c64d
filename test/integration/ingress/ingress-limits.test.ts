/** Limits on request rates, bodies and headers, and the proxy's own error responses. */
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { ExecutionContext } from 'ava';
import { echoOf, proxyTest, serveSite } from '../../harness/cluster/ingress-site.js';

async function listen(t: ExecutionContext, listener: http.RequestListener): Promise<number> {
  const server = http.createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

const from = (localAddress: string) => ({ connection: { localAddress } });

proxyTest('limit-rps and limit-rpm both apply per client, except to allowlisted clients', async (t) => {
  const annotations = {
    'limit-rps': '1000',
    'limit-rpm': '1',
    'limit-burst-multiplier': '2',
    'limit-allowlist': '127.0.0.3',
  };
  const paths = ['/a', '/b'].map((path) => ({
    path,
    pathType: 'Prefix',
    backend: { service: { name: 'web', port: { name: 'http' } } },
  }));
  const { status } = await serveSite(t, {
    ingresses: [{ annotations, spec: { rules: [{ host: 'a.example', http: { paths } }] } }],
  });
  const series = async (client: string) => {
    const statuses = [];
    for (const path of ['/a', '/b', '/a', '/b', '/a']) statuses.push(await status(path, from(client)));
    return statuses;
  };
  t.deepEqual(await series('127.0.0.1'), [200, 200, 200, 503, 503]);
  t.deepEqual(await series('127.0.0.2'), [200, 200, 200, 503, 503]);
  t.deepEqual(await series('127.0.0.3'), [200, 200, 200, 200, 200]);
});

proxyTest('rejected requests do not count, so a client that keeps retrying is served again', async (t) => {
  const { status } = await serveSite(t, {
    ingresses: [{ annotations: { 'limit-rps': '2', 'limit-burst-multiplier': '0' } }],
  });
  const until = async (wanted: number) => {
    while (!(await Promise.all([status(), status(), status()])).includes(wanted));
  };
  for (const wanted of [503, 200, 503, 200]) await until(wanted);
  t.pass();
});

proxyTest('an oversized body never reaches the backend in full, with or without Content-Length', async (t) => {
  const complete: number[] = [];
  const port = await listen(t, (request, response) => {
    let bytes = 0;
    request.on('data', (part: Buffer) => (bytes += part.length)).on('error', () => {});
    request.on('end', () => response.end(String(complete.push(bytes))));
  });
  const { stand, raw } = await serveSite(t, {
    ingresses: [{ to: 'upload', annotations: { 'proxy-body-size': '100k' } }],
    services: { 'shop/upload': port },
  });
  const limit = 100 * 1_024;
  const post = async (header: string, body: string) =>
    (await raw(`POST / HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\n${header}\r\n\r\n${body}`)).slice(9, 12);
  const chunked = (...sizes: number[]) =>
    post(
      'Transfer-Encoding: chunked',
      [...sizes, 0].map((size) => `${size.toString(16)}\r\n${'x'.repeat(size)}\r\n`).join(''),
    );
  t.is(await post(`Content-Length: ${limit}`, 'x'.repeat(limit)), '200');
  t.is(await post(`Content-Length: ${limit + 1}`, ''), '413');
  t.is(await chunked(limit - 1, 1), '200');
  t.is(await chunked(limit, 1), '413');
  const session = http2.connect(`http://127.0.0.1:${stand.ports.http}`);
  t.teardown(() => session.destroy());
  const streamed = async (bytes: number) => {
    const stream = session.request({ ':method': 'POST', ':authority': 'a.example' }).on('error', () => {});
    stream.end(Buffer.alloc(bytes));
    return (await once(stream.resume(), 'response'))[0][':status'];
  };
  t.deepEqual([await streamed(limit), await streamed(3_000_000)], [200, 413]);
  t.deepEqual(complete, [limit, limit, limit]);
});

proxyTest('large headers, many headers and UTF-8 in the query are accepted, within configurable limits', async (t) => {
  const port = await listen(t, (request, response) =>
    response.setHeader('set-cookie', 'x'.repeat(Number(request.url!.slice(1)))).end(),
  );
  const large = { host: 'large.example', to: 'cookies', annotations: { 'proxy-buffer-size': '64k' } };
  const usual = await serveSite(t, { ingresses: [{}] });
  const many = (count: number, bytes: number) => ({
    headers: Object.fromEntries(Array.from({ length: count }, (_, index) => [`x-${index}`, 'x'.repeat(bytes)])),
  });
  const statuses = ({ status }: typeof usual) =>
    Promise.all([many(4, 7_500), many(200, 1), many(9, 7_000), many(300, 1)].map((one) => status('/', one)));
  t.deepEqual(await statuses(usual), [200, 200, 400, 400]);
  t.regex(
    await usual.raw('GET /?q=caf\xc3\xa9 HTTP/1.0\r\nHost: a.example\r\n\r\n'),
    /^HTTP\/1\.. (?!400 Bad request)/,
  );
  t.is((await usual.ask('/', { headers: { x_key: '1' } })).body.includes('x_key'), false);

  const settings = { headerBytesMax: 80_000, headersMax: 400, allowsUnderscores: true };
  const raised = await serveSite(t, { ingresses: [{}], place: { settings } });
  t.deepEqual(await statuses(raised), [200, 200, 200, 200]);
  const { headers } = echoOf(await raised.ask('/', { headers: { x_key: '1', x_real_ip: '192.0.2.1' } }));
  t.like(headers, { x_key: '1', x_real_ip: undefined });

  const annotated = await serveSite(t, { ingresses: [large], services: { 'shop/cookies': port } });
  t.is(await annotated.status('/60000', { host: large.host, connection: { maxHeaderSize: 100_000 } }), 200);
});

proxyTest("the proxy's own errors and redirects have the CORS headers of their route", async (t) => {
  const cors = { 'enable-cors': 'true', 'cors-allow-origin': 'https://*.page.example' };
  const cases = {
    200: {},
    301: { annotations: { 'permanent-redirect': 'https://new.example' } },
    401: { annotations: { 'auth-type': 'basic', 'auth-secret': 'users' } },
    403: { annotations: { 'allowlist-source-range': '192.0.2.1' } },
    413: { annotations: { 'proxy-body-size': '1' } },
    502: { to: 'broken' },
    503: { to: 'missing' },
  };
  const { ask } = await serveSite(t, {
    ingresses: Object.entries(cases).map(([status, one]) => ({
      ...one,
      path: `/${status}`,
      annotations: { ...cors, ...('annotations' in one && one.annotations) },
    })),
    services: { 'shop/broken': await listen(t, ({ socket }) => socket.end('not HTTP\r\n\r\n')) },
    secrets: { 'shop/users': { ann: '{PLAIN}secret' } },
  });
  for (const status of Object.keys(cases)) {
    const origin = 'https://a.page.example';
    const answer = await ask(`/${status}`, { method: 'POST', body: 'xx', headers: { origin } });
    t.like(answer, { status: Number(status), headers: { 'access-control-allow-origin': origin, vary: 'Origin' } });
  }
  for (const origin of ['https://a.b.page.example', 'https://page.example', 'https://evil.example/.page.example'])
    t.is((await ask('/200', { headers: { origin } })).headers['access-control-allow-origin'], undefined, origin);
});
