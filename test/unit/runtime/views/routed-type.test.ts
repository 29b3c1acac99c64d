import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { routedSubject } from '../../../../bus/subjects.js';
import { namespaceRoute, nodeRoute, SUMMARIES } from '../../../../runtime/views/pod-routes.js';
import { type RoutedFeed, RoutedType } from '../../../../runtime/views/routed-type.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const idleFeed: RoutedFeed = { refilter: async (change) => change(), dropOthers: async () => {}, load: async () => {} };

function startRoutedPods(feed: Partial<RoutedFeed>) {
  const clock = new ManualClock();
  const announced: unknown[] = [];
  const pods = new RoutedType({
    bus: new MemoryBus(),
    clock,
    host: 'host-1',
    type: 'pods',
    announce: (routes) => announced.push(routes),
    feed: () => ({ ...idleFeed, ...feed }),
  });
  return { clock, announced, pods };
}

test('a host drops unused routes later, and reads nothing for that', async (t) => {
  const kept: bigint[] = [];
  const { clock, announced, pods } = startRoutedPods({
    dropOthers: async (routes) => void kept.push(routes),
    load: async () => t.fail(),
  });
  const [namespace, node] = [namespaceRoute('shop'), nodeRoute('node-1')];
  pods.hold(namespace);
  const release = pods.hold(node);
  pods.follow(() => {});
  release();
  await clock.advance(9_000);
  t.is(pods.current, namespace | node);
  await clock.advance(1_000);
  t.deepEqual([announced, kept], [[namespace | node, namespace], [namespace]]);
});

test('a host loads only the routes that it lacks, and again after a failure', async (t) => {
  const loaded: bigint[] = [];
  const { pods } = startRoutedPods({
    async load({ missing }) {
      if (loaded.push(missing) === 1) throw new Error('the store is unavailable');
    },
  });
  const [namespace, node] = [namespaceRoute('shop'), nodeRoute('node-1')];
  pods.hold(namespace);
  pods.follow(() => {});
  pods.hold(node);
  await t.throwsAsync(pods.load(node));
  await pods.load(namespace);
  t.deepEqual(loaded, [node]);
  await pods.load(node);
  await pods.load(node);
  t.deepEqual(loaded, [node, node]);
});

test('a host ignores the summary of a pod that it needs whole, from a sender with its earlier routes', (t) => {
  const bus = new MemoryBus();
  const pods = new RoutedType({
    bus,
    clock: new ManualClock(),
    host: 'host-1',
    type: 'pods',
    announce: () => {},
    feed: () => idleFeed,
  });
  pods.hold(SUMMARIES | namespaceRoute('shop'));
  const received: string[] = [];
  pods.follow((message: any) => void received.push(...message.entries.map(({ key }: any) => key)));
  const bytes = Buffer.from('{"spec":{},"summary":true}');
  const entries = ['shop/web', 'other/web'].map((key, i) => ({ kind: 'put', key, bytes, revision: i + 1 }));
  bus.publish(routedSubject('host-1', 'pods'), { storeGeneration: 0, routes: String(SUMMARIES), entries, skipped: [] });
  t.deepEqual(received, ['other/web']);
});

test('the only host loads all routes at once, and narrows them when it has a peer', async (t) => {
  const clock = new ManualClock();
  let [isOnlyHost, changes] = [true, 0];
  const routed = new RoutedType({
    bus: { subscribe: () => ({ unsubscribe: () => {} }) },
    clock,
    host: 'a',
    type: 'pods',
    announce: () => {},
    isOnlyHost: () => isOnlyHost,
    feed() {
      changes++;
      return idleFeed;
    },
  });
  routed.follow(() => {});
  routed.hold(1n);
  await routed.load(1n);
  await clock.advance(60_000);
  t.is(changes, 0);
  isOnlyHost = false;
  await clock.advance(60_000);
  t.deepEqual([changes, routed.current], [1, 1n]);
});
