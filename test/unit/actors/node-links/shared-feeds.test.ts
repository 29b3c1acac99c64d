/**
 * Tests how one cluster change reaches 100 agents, with real node-links and agents and a bus that can count and drop
 * messages.
 */
import test from 'ava';
import type { EventHandler } from '../../../../bus/bus.js';
import { nodesSubject } from '../../../../bus/subjects.js';
import type { FeedSnapshot } from '../../../../schemas/messages/node-link-feeds.js';
import { runtimeHandlers } from '../../../../schemas/messages/node-feeds.js';
import { type LinkStage, startLinkStage } from './link-stage.js';

const names = Array.from({ length: 100 }, (_, i) => `node-${i + 1}`);
const subject = nodesSubject(runtimeHandlers.name);

interface FeedStage extends LinkStage {
  /** Returns the subject and kind of each feed message published since the last call. */
  published(): string[];
  /** Nodes whose agents receive nothing on the shared subject. */
  readonly deaf: Set<string>;
  /** Nodes whose subscription to the shared subject the bus denies with an error. */
  readonly refused: Set<string>;
  createClass(name: string, handler: string): Promise<void>;
  handlerAt(node: string, name: string): string | undefined;
  /** Returns how many agents have this handler for the RuntimeClass. */
  count(name: string, handler: string | undefined): number;
}

/** Starts `node-1` to `node-100`, all subscribed to the feed and up to date. */
async function startFeedStage(): Promise<FeedStage> {
  const stage = await startLinkStage({ nodes: names });
  const { bus, clock, controlPlane, fleet } = stage;
  const [deaf, refused] = [new Set<string>(), new Set<string>()];
  const seen: string[] = [];
  const publish = bus.publish.bind(bus);
  bus.publish = (to, message) => {
    const { kind, feed } = message as { kind?: string; feed?: FeedSnapshot };
    if (to === subject) seen.push(`${to} ${kind}`);
    else if (feed) seen.push(`${to} ${feed.kind}`);
    publish(to, message);
  };
  const subscribe = bus.subscribe.bind(bus);
  for (const name of names) {
    bus.subscribe = (to: string, handler: EventHandler) => {
      const subscription = subscribe(to, (message, at) => deaf.has(name) || refused.has(name) || handler(message, at));
      return { unsubscribe: () => subscription.unsubscribe(), isRefused: () => refused.has(name) };
    };
    fleet.machines.get(name)!.agent.feeds.subscribe(runtimeHandlers);
  }
  bus.subscribe = subscribe;
  const client = controlPlane.clientFor('test');
  const handlerAt = (node: string, name: string) =>
    fleet.machines.get(node)!.agent.feeds.subscribe(runtimeHandlers).get(name);
  await clock.advance(12_000);
  return {
    ...stage,
    deaf,
    refused,
    published: () => seen.splice(0),
    async createClass(name, handler) {
      await client.create('runtimeclasses.node.k8s.io', {
        apiVersion: 'node.k8s.io/v1',
        kind: 'RuntimeClass',
        metadata: { name },
        handler,
      });
    },
    handlerAt,
    count: (name, handler) => names.filter((node) => handlerAt(node, name) === handler).length,
  };
}

test('one message delivers a change to 100 agents', async (t) => {
  const stage = await startFeedStage();
  stage.published();
  await stage.createClass('sandboxed', 'runsc');
  await stage.clock.advance(100);
  t.is(stage.count('sandboxed', 'runsc'), 100);
  t.deepEqual(stage.published(), [`${subject} difference`]);
  await stage.controlPlane.clientFor('test').delete('runtimeclasses.node.k8s.io', 'sandboxed');
  await stage.clock.advance(100);
  t.is(stage.count('sandboxed', undefined), 100);
  await stage.clock.advance(20_000);
  t.deepEqual(stage.published(), [`${subject} difference`], 'heartbeats find no agent out of date');
});

test('an agent that missed a change gets its own snapshot after its heartbeat', async (t) => {
  const stage = await startFeedStage();
  stage.published();
  stage.deaf.add('node-7');
  await stage.createClass('sandboxed', 'runsc');
  await stage.clock.advance(100);
  stage.deaf.clear();
  t.is(stage.handlerAt('node-7', 'sandboxed'), undefined);
  await stage.clock.advance(7_000);
  t.is(stage.handlerAt('node-7', 'sandboxed'), 'runsc');
  t.deepEqual(stage.published(), [`${subject} difference`, 'down.node-7.told snapshot']);
});

test('an agent that missed a change detects the gap at the next change, before its heartbeat', async (t) => {
  const stage = await startFeedStage();
  stage.deaf.add('node-7');
  await stage.createClass('one', 'a');
  await stage.clock.advance(100);
  stage.deaf.clear();
  await stage.createClass('two', 'b');
  await stage.clock.advance(3_100);
  t.deepEqual([stage.handlerAt('node-7', 'one'), stage.handlerAt('node-7', 'two')], ['a', 'b']);
});

test('100 agents that missed a change are resynced with at most 10 snapshots', async (t) => {
  const stage = await startFeedStage();
  stage.published();
  for (const name of names) stage.deaf.add(name);
  await stage.createClass('sandboxed', 'runsc');
  await stage.clock.advance(100);
  stage.deaf.clear();
  await stage.clock.advance(8_000);
  t.is(stage.count('sandboxed', 'runsc'), 100);
  const snapshots = stage.published().filter((one) => one.endsWith('snapshot'));
  t.true(snapshots.length <= 10, `${snapshots.length}`);
});

test('agents that receive nothing on the shared subject still get a change, at a limited rate', async (t) => {
  const stage = await startFeedStage();
  const old = names.slice(0, 20);
  for (const name of old) stage.deaf.add(name);
  await stage.createClass('sandboxed', 'runsc');
  stage.published();
  await stage.clock.advance(5_000);
  t.true(stage.published().filter((one) => one.startsWith('down.')).length <= 5 * 8);
  await stage.clock.advance(15_000);
  t.is(stage.count('sandboxed', 'runsc'), 100);
});

test('agents whose ACL denies the shared subject get changes on their own subjects until it is updated', async (t) => {
  const stage = await startFeedStage();
  const old = names.slice(0, 20);
  for (const name of old) stage.refused.add(name);
  await stage.clock.advance(12_000);
  stage.published();
  await stage.createClass('one', 'a');
  await stage.clock.advance(100);
  t.is(stage.count('one', 'a'), 100);
  await stage.clock.advance(12_000);
  const own = old.map((name) => `down.${name}.told difference`);
  t.deepEqual(stage.published().sort(), [...own, `${subject} difference`].sort());
  stage.refused.clear();
  await stage.clock.advance(12_000);
  await stage.createClass('two', 'b');
  await stage.clock.advance(100);
  t.is(stage.count('two', 'b'), 100);
  t.deepEqual(stage.published(), [`${subject} difference`]);
});

test('an agent requests a runtime handler from its node-link only if the feed has not delivered it', async (t) => {
  const stage = await startLinkStage();
  const { bus, controlPlane } = stage;
  const asked: string[] = [];
  const ask = bus.ask.bind(bus);
  bus.ask = (to, message, options) => {
    if (message.method === 'runtimeHandler') asked.push(message.method);
    return ask(to, message, options);
  };
  const metadata = { name: 'sandboxed' };
  await controlPlane.clientFor('test').create('runtimeclasses.node.k8s.io', {
    apiVersion: 'node.k8s.io/v1',
    kind: 'RuntimeClass',
    metadata,
    handler: 'runsc',
  });
  for (const name of ['first', 'second']) {
    await stage.createPod(name, 'node-a', { runtimeClassName: 'sandboxed' });
    await stage.until(() => stage.pod(name)?.status?.phase === 'Running');
    await stage.clock.advance(8_000);
  }
  const { sandboxes } = await stage.fleet.machines.get('node-a')!.runtime.list();
  t.deepEqual(
    sandboxes.map(({ runtimeHandler }) => runtimeHandler),
    ['runsc', 'runsc'],
  );
  t.deepEqual(asked, ['runtimeHandler']);
});

test('with hosts of a release without feeds, an agent requests the runtime handler for each pod', async (t) => {
  const stage = await startLinkStage();
  const { bus, controlPlane } = stage;
  const asked: string[] = [];
  const ask = bus.ask.bind(bus);
  bus.ask = async (to, message, options) => {
    if (message.method === 'runtimeHandler') asked.push(message.method);
    if (message.method !== 'heartbeat') return ask(to, message, options);
    const { feeds: _unknown, ...known } = message.message as { feeds?: unknown };
    return ask(to, { ...message, message: known }, options);
  };
  const runtimeClass = { apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', metadata: { name: 'sandboxed' } };
  await controlPlane.clientFor('test').create('runtimeclasses.node.k8s.io', { ...runtimeClass, handler: 'runsc' });
  for (const name of ['first', 'second']) {
    await stage.createPod(name, 'node-a', { runtimeClassName: 'sandboxed' });
    await stage.until(() => stage.pod(name)?.status?.phase === 'Running');
    await stage.clock.advance(8_000);
  }
  t.deepEqual(asked, ['runtimeHandler', 'runtimeHandler']);
});
