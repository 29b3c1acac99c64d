import test, { type ExecutionContext } from 'ava';
import { AnswerLostError, AskTimeoutError, NoResponderError } from '../../../bus/bus.js';
import type { NatsBus } from '../../../bus/nats-bus.js';
import { nodeStreamSubject } from '../../../bus/subjects.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { freePort, NatsServer } from '../../harness/cluster/nats-server.js';
import { TcpProxy } from '../../harness/servers/tcp-proxy.js';
import { anAsk, connectBus, settled } from './nats-stage.js';

const found = findServer('nats-server');
// Serial, because these tests freeze and kill servers and depend on timely failure detection.
const realTest =
  found.binary === undefined ? (title: string) => test.skip(`${title} (${found.why})`, () => {}) : test.serial;

async function stage(t: ExecutionContext, config = '', pingIntervalMs = 1_000) {
  const server = await NatsServer.start({ config });
  const connect = (name: string) => connectBus(server.url, { identity: { role: 'host', name }, pingIntervalMs });
  const [caller, serving] = await Promise.all([connect('a'), connect('b')]);
  t.teardown(async () => {
    server.thaw();
    await Promise.all([caller!.close(), serving!.close()]);
    await server.remove();
  });
  return { server, caller: caller!, serving: serving! };
}

/** Retries with the same ID until there is an answer or the budget is spent, as a real caller does. */
async function askRepeatedly(bus: NatsBus, id: string, budgetMs = 20_000): Promise<{ tries: number; answer: unknown }> {
  const end = performance.now() + budgetMs;
  for (let tries = 1; ; tries++) {
    try {
      const ask = anAsk(id, {}, end - performance.now());
      return { tries, answer: await bus.ask('ask.pods.1', ask, { waitMs: 1_000 }) };
    } catch (error) {
      if (!(error instanceof NoResponderError || error instanceof AskTimeoutError) || performance.now() > end)
        throw error;
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
}

realTest('a NATS restart under load loses no ask: each is retried with its ID and answered', async (t) => {
  const { server, caller, serving } = await stage(t);
  const handled = new Map<string, number>();
  serving.serve('ask.pods.1', async ({ id }) => {
    handled.set(id, (handled.get(id) ?? 0) + 1);
    await new Promise((resolve) => setTimeout(resolve, 5));
    return id;
  });
  const events: unknown[] = [];
  const gaps: string[] = [];
  caller.subscribe('changes.pods', (message) => events.push(message));
  caller.onGap(() => gaps.push('gap'));
  const changes: boolean[] = [];
  caller.onConnection((isConnected) => changes.push(isConnected));
  await settled(caller, serving);

  let isOver = false;
  const results: { id: string; tries: number; answer: unknown }[] = [];
  const workers = Array.from({ length: 16 }, async (_, worker) => {
    for (let n = 0; !isOver; n++) {
      const id = `${worker}-${n}`;
      results.push({ id, ...(await askRepeatedly(caller, id)) });
    }
  });
  for (let restart = 0; restart < 2; restart++) {
    await waitFor(() => results.length > 200 * (restart + 1), 'asks are answered');
    await server.kill();
    await waitFor(() => !caller.isConnected() && !serving.isConnected(), 'both noticed');
    await t.throwsAsync(caller.ask('ask.pods.1', anAsk('away', {}, 60_000)), { instanceOf: NoResponderError });
    await server.startAgain();
    await waitFor(() => caller.isConnected() && serving.isConnected(), 'both are back');
  }
  await waitFor(() => results.length > 900, 'asks are answered again');
  isOver = true;
  await Promise.all(workers);
  t.true(results.every(({ id, answer }) => answer === id && handled.has(id)));
  t.true(results.some(({ tries }) => tries > 1));
  t.deepEqual(gaps, ['gap', 'gap']);
  t.deepEqual(changes, [false, true, false, true]);
  serving.publish('changes.pods', 'after');
  await settled(serving, caller);
  t.deepEqual(events, ['after']);
});

realTest('a frozen NATS is detected by its silence, and in-flight asks get an unknown outcome', async (t) => {
  const { server, caller, serving } = await stage(t, '', 200);
  serving.serve('ask.pods.1', () => Promise.resolve('here'));
  await settled(caller, serving);
  server.freeze();
  const underWay = caller.ask('ask.pods.1', anAsk('1', {}, 60_000));
  await t.throwsAsync(underWay, { instanceOf: AnswerLostError });
  t.false(caller.isConnected());
  await t.throwsAsync(caller.ask('ask.pods.1', anAsk('2', {}, 60_000)), { instanceOf: NoResponderError });
  await t.throwsAsync(caller.roundTrip(1_000), { instanceOf: NoResponderError });
  server.thaw();
  await waitFor(() => caller.isConnected() && serving.isConnected(), 'both are back');
  t.is((await askRepeatedly(caller, '3')).answer, 'here');
});

realTest('data buffered for a frozen NATS is bounded, and the client reconnects', async (t) => {
  const { server, caller, serving } = await stage(t, '', 500);
  const seen: unknown[] = [];
  serving.subscribe('changes.pods', (message) => seen.push(message));
  await settled(caller, serving);
  server.freeze();
  const megabyte = Buffer.alloc(1_000_000);
  for (let n = 0; n < 120; n++) {
    caller.publish('changes.pods', megabyte);
    await new Promise((resolve) => setImmediate(resolve));
  }
  t.true(caller.stats().dropped >= 50, `${caller.stats().dropped} of 120 MB were dropped`);
  await waitFor(() => !caller.isConnected(), 'it is noticed');
  server.thaw();
  await waitFor(() => caller.isConnected() && serving.isConnected(), 'both are back');
  // On a busy machine the buffered megabytes may delay a ping and drop the connection again. Some messages may then be
  // lost, but not all.
  for (const end = Date.now() + deadlineFor(); seen.at(-1) !== 'after' && Date.now() < end;) {
    caller.publish('changes.pods', 'after');
    await settled(caller, serving);
  }
  t.true(seen.at(-1) === 'after', 'a message published afterwards arrives');
});

realTest('a bus closes although a frozen NATS does not read its data', async (t) => {
  const { server, caller } = await stage(t, '', 600_000);
  server.freeze();
  for (let n = 0; n < 30; n++) caller.publish('changes.pods', Buffer.alloc(1_000_000));
  await caller.close();
  t.false(caller.isConnected());
});

realTest('a rolling restart of two NATS servers in lame duck mode loses no ask', async (t) => {
  const [routeA, routeB] = [await freePort(), await freePort()];
  const clustered = (own: number, other: number) =>
    `lame_duck_duration: "30s"\nlame_duck_grace_period: "200ms"\n` +
    `cluster { name: test, listen: "127.0.0.1:${own}", routes: ["nats://127.0.0.1:${other}"] }`;
  const servers = await Promise.all([
    NatsServer.start({ config: clustered(routeA, routeB) }),
    NatsServer.start({ config: clustered(routeB, routeA) }),
  ]);
  const urls = servers.map(({ url }) => url);
  const connect = (name: string) => connectBus(urls[0]!, { identity: { role: 'host', name }, servers: urls });
  const [caller, serving] = await Promise.all([connect('a'), connect('b')]);
  t.teardown(async () => {
    await Promise.all([caller, serving].map((bus) => bus.close()));
    await Promise.all(servers.map((server) => server.remove()));
  });
  serving.serve('ask.pods.1', () => Promise.resolve('here'));
  let isOver = false;
  let answered = 0;
  const asking = (async () => {
    for (let n = 0; !isOver; n++, answered++) {
      t.is((await askRepeatedly(caller, `${n}`)).answer, 'here');
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  })();
  for (const server of servers) {
    const before = answered;
    await waitFor(() => answered > before + 50, 'asks are answered');
    await server.lameDuck();
    await server.startAgain();
  }
  const before = answered;
  await waitFor(() => answered > before + 50, 'asks are answered at the end');
  isOver = true;
  await asking;
});

realTest('a stream closes on both sides when NATS or either process stops', async (t) => {
  const { server, caller, serving } = await stage(t);
  const third = await connectBus(server.url, { identity: { role: 'host', name: 'c' } });
  const far: Promise<Error | undefined>[] = [];
  for (const bus of [serving, third])
    bus.serveStreams(nodeStreamSubject(bus === third ? 'c' : 'b'), (_open, stream) => far.push(stream.closed));
  await settled(caller, serving, third);
  const toThird = await caller.openStream(nodeStreamSubject('c'), {});
  const toSecond = await caller.openStream(nodeStreamSubject('b'), {});
  await third.close();
  t.is((await toThird.closed)?.message, 'the bus was closed');
  t.is((await far[0])?.message, 'the bus was closed');
  await server.kill();
  t.is((await toSecond.closed)?.message, 'the connection to NATS was lost');
  t.is((await far[1])?.message, 'the connection to NATS was lost');
});

realTest('objects of 3 MiB and long batches are delivered with the smallest accepted max_payload', async (t) => {
  const { caller, serving } = await stage(t, 'max_payload: 65536');
  serving.serve('ask.pods.1', ({ message }) => Promise.resolve(message));
  const seen: unknown[] = [];
  serving.subscribe('changes.pods', (message) => seen.push(message));
  await settled(caller, serving);
  const large = Buffer.alloc(3 * 1024 * 1024 + 4_096, 3);
  t.true(large.equals((await caller.ask('ask.pods.1', anAsk('1', large))) as Buffer));
  const texts = Array.from({ length: 300 }, (_, n) => `${n}`.repeat(400));
  t.deepEqual(await Promise.all(texts.map((text, n) => caller.ask('ask.pods.1', anAsk(`${n}`, text)))), texts);
  const event = { key: 'default/web', bytes: Buffer.alloc(70_000) };
  caller.publish('changes.pods', event);
  t.throws(() => caller.publish('changes.pods', Buffer.alloc(17 * 1024 * 1024)), { name: 'MessageTooLargeError' });
  caller.publish('changes.pods', event, () => ({ key: event.key }));
  await settled(caller, serving);
  t.deepEqual(seen, [event, { key: 'default/web' }]);
});

realTest('a process whose server falls silent tries the other servers first', async (t) => {
  const server = await NatsServer.start({});
  const proxies = await Promise.all([0, 1].map(() => TcpProxy.start(server.port)));
  const servers = proxies.map(({ port }) => `nats://127.0.0.1:${port}`);
  const bus = await connectBus(server.url, { servers, identity: { role: 'host', name: 'a' }, pingIntervalMs: 1_000 });
  t.teardown(async () => {
    await bus.close();
    await Promise.all([...proxies.map((proxy) => proxy.end()), server.remove()]);
  });
  const [lost, other] = proxies.toSorted((a, b) => b.accepted - a.accepted) as [TcpProxy, TcpProxy];
  lost.hold();
  await waitFor(() => other.accepted > 0);
  t.is(lost.accepted, 1);
});
