/** Webhooks over real TLS. */
import test from 'ava';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { Certificates } from '../../../gateway/access/certificates.js';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { createPostJson } from '../../../runtime/webhooks/post-json.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';

const postJson = createPostJson(new MemoryBus());

async function aWebhook(t: { teardown(end: () => void): void }) {
  const records = new Map<string, Uint8Array>();
  const store = {
    getRecord: async (name: string) => records.get(name),
    putRecord: async (name: string, bytes: Uint8Array) => void records.set(name, bytes),
    putRecordIfAbsent: async (name: string, bytes: Uint8Array) =>
      records.get(name) ?? (records.set(name, bytes), bytes),
  };
  const names = { dnsNames: ['hook.team.svc'], addresses: ['127.0.0.1'] };
  const { ca, server } = await new Certificates(store, new SystemClock(), new SystemRandom()).ensure(names);
  const https = createServer({ key: server.keyPem, cert: server.certificatePem }, (request, response) => {
    void text(request).then((json) => {
      const body = JSON.parse(json) as { echo: unknown };
      if (body.echo === 'bare LF') return void request.socket.end('HTTP/1.1 200 OK\nContent-Length: 2\n\n{}');
      response.statusCode = body.echo === 'fail' ? 500 : 200;
      response.end(body.echo === 'fail' ? 'no\n' : JSON.stringify({ echo: body.echo, host: request.headers.host }));
    });
  });
  https.listen(0, '127.0.0.1');
  await once(https, 'listening');
  t.teardown(() => https.close());
  const { port } = https.address() as AddressInfo;
  return { port, caPem: ca.certificatePem };
}

/** A port that a server of this test has just released. */
async function closedPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

test("a webhook behind a Service is called at its endpoint, and needs a certificate for the Service's name", async (t) => {
  const { port, caPem } = await aWebhook(t);
  const to = {
    url: 'https://hook.team.svc:443/convert',
    to: { address: '127.0.0.1', port },
    caPem,
    timeoutMs: 5_000,
  };
  t.deepEqual(await postJson(to, { echo: 1 }), { echo: 1, host: 'hook.team.svc' });
  t.deepEqual(await postJson(to, { echo: 'bare LF' }), {});
  await t.throwsAsync(postJson(to, { echo: 'fail' }), {
    message: 'an error on the server ("no") has prevented the request from succeeding',
  });
  await t.throwsAsync(postJson({ ...to, url: 'https://other.team.svc:443/convert' }, {}), {
    message: /other\.team\.svc/,
  });
  await t.throwsAsync(postJson({ ...to, caPem: undefined }, {}), {
    message:
      'Post "https://hook.team.svc:443/convert": tls: failed to verify certificate: x509: certificate signed by unknown authority',
  });
});

test("an unreachable webhook fails with Kubernetes' message", async (t) => {
  const port = await closedPort();
  const url = `https://127.0.0.1:${port}/convert`;
  await t.throwsAsync(postJson({ url, to: { address: '127.0.0.1', port }, timeoutMs: 5_000 }, {}), {
    message: `Post "${url}": dial tcp 127.0.0.1:${port}: connect: connection refused`,
  });
});
