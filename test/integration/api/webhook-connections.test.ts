/**
 * How calls reach a webhook: directly and through a node's agent, over keep-alive connections, and skipping endpoints
 * that refuse connections.
 */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { connect, createServer } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { toDuplex } from '../../../bus/stream-duplex.js';
import { nodeStreamSubject } from '../../../bus/subjects.js';
import type { Destination } from '../../../runtime/services/destination.js';
import { createPostJson } from '../../../runtime/webhooks/post-json.js';
import { InternalError } from '../../../schemas/errors.js';
import { streamChannel } from '../../../schemas/messages/node-link.js';
import { type Reaction, webhookServer } from '../../harness/servers/webhook-server.js';
import { WebhookStage } from '../../harness/stage/webhook-stage.js';

async function closedPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  await once(server.close(), 'close');
  return typeof address === 'object' && address ? address.port : 0;
}

/** Simulates the agent of node `n1`, whose pods listen on this machine. */
function busWithAgent(): MemoryBus {
  const bus = new MemoryBus();
  bus.serveStreams(nodeStreamSubject('n1'), (open: any, stream) => {
    const pod = connect(open.port, '127.0.0.1');
    pod.on('error', ({ message }) => stream.close(new InternalError(message)));
    pod.on('connect', () => {
      const caller = toDuplex(stream, streamChannel.data).on('error', () => pod.destroy());
      caller.pipe(pod).pipe(caller);
    });
  });
  return bus;
}

const WAYS: Readonly<Record<string, (port: number) => Destination>> = {
  'at an address': (port) => ({ address: '127.0.0.1', port }),
  'through an agent': (port) => ({
    node: 'n1',
    open: { kind: 'portForward', namespace: 'default', pod: 'hook', uid: '1', port },
  }),
};

async function aHook(t: ExecutionContext, reactions: Readonly<Record<string, Reaction>> = {}) {
  const hook = await webhookServer(t, reactions);
  const post = createPostJson(busWithAgent());
  const caPem = Buffer.from(hook.caBundle, 'base64').toString();
  const call = (to: Destination, path = '/', more: object = {}) =>
    post({ url: `https://hook.default.svc${path}`, to, caPem, timeoutMs: 60_000, ...more }, { request: { uid: '1' } });
  return { hook, call };
}

const ALLOWED = { response: { uid: '1', allowed: true } };

for (const [way, at] of Object.entries(WAYS)) {
  test(`${way}, calls share a connection, and get another when the webhook has closed it`, async (t) => {
    const { hook, call } = await aHook(t);
    for (let i = 0; i < 20; i++) t.deepEqual(await call(at(hook.port)), ALLOWED);
    t.is(hook.connections.length, 1);
    hook.connections[0]?.destroy();
    t.deepEqual(await call(at(hook.port)), ALLOWED);
    t.deepEqual([hook.connections.length, hook.asked.length], [2, 21]);
  });

  test(`${way}, a connection is not reused for a call that trusts other CAs`, async (t) => {
    const [{ hook, call }, other] = [await aHook(t), await webhookServer(t, {})];
    await call(at(hook.port));
    const caPem = Buffer.from(other.caBundle, 'base64').toString();
    await t.throwsAsync(call(at(hook.port), '/', { caPem }), { message: /certificate/ });
    t.is(hook.asked.length, 1);
  });

  test(`${way}, an endpoint that refuses connections is skipped, but not one that received the call`, async (t) => {
    const { hook, call } = await aHook(t, { '/breaking': (response: ServerResponse) => response.destroy() });
    const [closed, open] = [at(await closedPort()), at(hook.port)];
    await t.throwsAsync(call(open, '/breaking', { others: [open] }));
    t.is(hook.asked.length, 1);
    const away = { node: 'n2', open: { kind: 'nodeHttp' } };
    t.deepEqual(await call(closed, '/', { others: [away, open] }), ALLOWED);
    await t.throwsAsync(call(closed, '/', { others: [closed] }), { message: /connection refused|ECONNREFUSED/ });
  });
}

test('a write is admitted by whichever endpoint of the Service listens', async (t) => {
  const hook = await webhookServer(t, {});
  const stage = await WebhookStage.start(t);
  const client = stage.api.stage.controlPlane.clientFor('test');
  const service = { metadata: { name: 'hook' }, spec: { ports: [{ port: 443 }] } };
  await stage.api.ok('POST', '/api/v1/namespaces/default/services', service);
  for (const port of [await closedPort(), hook.port]) {
    const metadata = { name: `hook-${port}`, namespace: 'default', labels: { 'kubernetes.io/service-name': 'hook' } };
    const body = { addressType: 'IPv4', endpoints: [{ addresses: ['127.0.0.1'] }], ports: [{ name: '', port }] };
    const slice = { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata, ...body };
    // Skips validation, which rejects loopback endpoints.
    await client
      .by((asks) => ({ ask: (ask: any) => asks.ask({ ...ask, message: { ...ask.message, isJudged: true } }) }))
      .create('endpointslices.discovery.k8s.io', slice);
  }
  const clientConfig = { service: { namespace: 'default', name: 'hook' }, caBundle: hook.caBundle };
  await stage.register('Validating', hook, { clientConfig });
  for (let i = 0; i < 20; i++) t.is((await stage.create(`map-${i}`)).status, 201);
  t.is(hook.asked.length, 20);
});
