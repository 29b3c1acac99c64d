import { randomBytes } from 'node:crypto';
import { connect } from '@nats-io/transport-node';
import test, { type ExecutionContext } from 'ava';
import { AnswerLostError, AskTimeoutError } from '../../../bus/bus.js';
import { decodeEnvelope, encodeAsks, encodeEnvelope, kinds, toAskRecord } from '../../../bus/nats/wire.js';
import { nodeDownSubject, nodeStreamSubject, nodesSubject, nodeUpSubject } from '../../../bus/subjects.js';
import { waitFor } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { NatsServer } from '../../harness/cluster/nats-server.js';
import { ThrottledProxy } from '../../harness/servers/throttled-proxy.js';
import { anAsk, connectBus, settled } from './nats-stage.js';

const found = findServer('nats-server');
const realTest = found.binary === undefined ? (title: string) => test.skip(`${title} (${found.why})`, () => {}) : test;

let server: NatsServer;
let clusters = 0;

test.before(async () => {
  if (found.binary) server = await NatsServer.start();
});

test.after.always(async () => server?.remove());

const [up, down] = [nodeUpSubject('a'), nodeDownSubject('a')];
const BYTES_PER_SECOND = 50_000;
/** It needs six seconds, which is several times the budget of a request. */
const large = randomBytes(300_000);
const BUDGET_MS = 2_000;

/** A host that echoes requests, except that it answers "large" with much data, and an agent behind a slow link. */
async function stage(t: ExecutionContext, probeMs?: number) {
  const cluster = `c${++clusters}`;
  const proxy = await ThrottledProxy.start(server.port, BYTES_PER_SECOND);
  const host = await connectBus(server.url, { cluster, identity: { role: 'host', name: 'h' } });
  const agent = await connectBus(proxy.url, {
    cluster,
    identity: { role: 'agent', name: 'a' },
    pingIntervalMs: probeMs,
  });
  t.teardown(async () => {
    await Promise.all([host.close(), agent.close()]);
    proxy.close();
  });
  host.serve(up, async ({ method, message }) => (method === 'large' ? large : method === 'echo' ? message : method));
  await settled(host);
  const ask = (method: string, message?: unknown) => agent.ask(up, { ...anAsk('id', message, BUDGET_MS), method });
  await agent.ask(up, anAsk('register'));
  return { cluster, proxy, host, agent, ask };
}

realTest('a large reply outlasts its budget, and smaller replies overtake it', async (t) => {
  const { proxy, ask } = await stage(t);
  const order: string[] = [];
  const reply = ask('large').finally(() => order.push('large'));
  await waitFor(() => proxy.forwarded.toClient > 30_000, 'the transfer has begun');
  await ask('heartbeat').then(() => order.push('heartbeat'));
  await ask('echo', large.subarray(0, 20_000)).then(() => order.push('medium'));
  t.true(large.equals((await reply) as Buffer));
  t.deepEqual(order, ['heartbeat', 'medium', 'large']);
  t.true(proxy.queuedBytesMax < large.length / 2, `${proxy.queuedBytesMax} bytes were queued`);
  t.is(proxy.connections, 1);
});

realTest('a large request outlasts its budget without filling the link', async (t) => {
  const { proxy, ask } = await stage(t);
  t.is(await ask('report', large), 'report');
  t.true(proxy.queuedBytesMax < large.length / 2, `${proxy.queuedBytesMax} bytes were queued`);
});

realTest('the reply to a retried request resumes where a lost connection interrupted it', async (t) => {
  const { proxy, agent, ask } = await stage(t);
  const first = t.throwsAsync(ask('large'), { instanceOf: AnswerLostError });
  await waitFor(() => proxy.forwarded.toClient > 200_000, 'most of the reply has arrived');
  proxy.sever();
  await first;
  await waitFor(() => agent.isConnected(), 'the agent has reconnected');
  const before = proxy.forwarded.toClient;
  t.true(large.equals((await ask('large')) as Buffer));
  const again = proxy.forwarded.toClient - before;
  t.true(again < 200_000, `${again} bytes were sent for the retry`);
});

realTest('a request times out if its host dies during the reply, or never replies', async (t) => {
  const { proxy, host, agent, ask } = await stage(t);
  host.serve(nodeUpSubject('b'), () => new Promise(() => {}));
  await settled(host);
  await t.throwsAsync(agent.ask(nodeUpSubject('b'), anAsk('1', {}, 100)), { instanceOf: AskTimeoutError });
  const reply = t.throwsAsync(ask('large'), { instanceOf: AskTimeoutError });
  await waitFor(() => proxy.forwarded.toClient > 30_000, 'the transfer has begun');
  await host.close();
  await reply;
});

realTest('events keep their order behind a large one, which is reported as a backlog', async (t) => {
  const { host, agent, ask } = await stage(t);
  const events: unknown[] = [];
  agent.subscribe(down, (event) => events.push(event instanceof Uint8Array ? large.equals(event) : event));
  await settled(agent);
  for (const event of ['before', large, 'after']) host.publish(down, event);
  await waitFor(() => host.hasBacklog(down), 'the host reports a backlog');
  await ask('heartbeat');
  t.deepEqual(events, ['before']);
  await waitFor(() => events.length === 3 && !host.hasBacklog(down), 'all events have arrived');
  t.deepEqual(events, ['before', true, 'after']);
});

realTest('a broadcast that occupies the link breaks neither the connection nor a request behind it', async (t) => {
  const { proxy, host, agent, ask } = await stage(t, 1_500);
  const events: unknown[] = [];
  agent.subscribe(nodesSubject('feed'), (event) => events.push(event));
  await settled(agent);
  host.publish(nodesSubject('feed'), large);
  t.is(await ask('heartbeat'), 'heartbeat');
  t.is(events.length, 1);
  t.is(proxy.connections, 1);
});

realTest('an agent leaves a connection that has gone silent, and its requests fail', async (t) => {
  const { proxy, agent, ask } = await stage(t, 500);
  proxy.bytesPerSecond = 0;
  await t.throwsAsync(ask('heartbeat'), { instanceOf: AnswerLostError });
  proxy.bytesPerSecond = BYTES_PER_SECOND;
  await waitFor(() => agent.isConnected(), 'the agent has reconnected');
  t.is(await ask('heartbeat'), 'heartbeat');
});

realTest('agents move to another server when theirs dies, even if it was down when they started', async (t) => {
  const [first, second] = await Promise.all([NatsServer.start(), NatsServer.start()]);
  await second.kill();
  // Each agent tries the servers in a random order.
  const options = { servers: [first.url, second.url], identity: { role: 'agent', name: 'a' } } as const;
  const agents = await Promise.all(Array.from({ length: 8 }, () => connectBus(first.url, options)));
  t.teardown(async () => {
    await Promise.all(agents.map((agent) => agent.close()));
    await Promise.all([first.remove(), second.remove()]);
  });
  let reconnected = 0;
  for (const agent of agents) agent.onGap(() => reconnected++);
  await second.startAgain();
  await first.kill();
  await waitFor(() => reconnected === agents.length, 'all agents have reconnected');
  t.true(agents.every((agent) => agent.isConnected()));
});

realTest('a stream keeps little data in flight, and delivers what was written just before it closed', async (t) => {
  const { proxy, host, agent } = await stage(t);
  agent.serveStreams(nodeStreamSubject('a'), (_open, stream) => {
    void stream.write(1, large).then(() => {
      void stream.write(1, large.subarray(0, 40_000));
      stream.close();
    });
  });
  await settled(agent);
  const parts: Uint8Array[] = [];
  for await (const { data } of (await host.openStream(nodeStreamSubject('a'), {})).frames) parts.push(data);
  t.true(Buffer.concat(parts).equals(Buffer.concat([large, large.subarray(0, 40_000)])));
  t.true(proxy.queuedBytesMax < 170_000, `${proxy.queuedBytesMax} bytes were queued`);
});

realTest('a peer that announces no support gets large messages whole', async (t) => {
  const { cluster, proxy, host, agent } = await stage(t);
  proxy.bytesPerSecond = 10_000_000;
  const old = await connect({ servers: server.url });
  t.teardown(() => old.close());
  const received: string[] = [];
  const names = Object.keys(kinds);
  old.subscribe(`${cluster}.*.old.>`, {
    callback: (_error, { subject, data, reply = '' }) => {
      const { kind, fields } = decodeEnvelope(data);
      received.push(`${subject.split('.')[1]} ${names[kind - 1]} ${data.length > large.length ? 'large' : 'small'}`);
      if (kind === kinds.asks && subject === `${cluster}.up.old.ask` && !reply.endsWith('.x.1'))
        old.publish(reply, encodeEnvelope(kinds.answers, [[(fields[0] as number[][])[0]![0], 0, 'done']]));
    },
  });
  await old.flush();
  for (const message of [{}, large]) await agent.ask(nodeUpSubject('old'), anAsk('1', message));
  t.deepEqual(
    received.filter((line) => line.startsWith('up')),
    ['up asks small', 'up asks large'],
  );

  host.serve(nodeUpSubject('old'), async () => large);
  await settled(host);
  old.publish(`${cluster}.up.old.ask`, encodeAsks([toAskRecord(1, anAsk('1'), 1_000)]), {
    reply: `${cluster}.down.old.reply.x.1`,
  });
  await waitFor(() => received.includes('down answers large'), 'the reply has arrived whole');
  host.publish(nodeDownSubject('old'), large);
  await waitFor(() => received.includes('down event large'), 'the event has arrived whole');
  t.false(received.some((line) => line.includes('piece')));
});
