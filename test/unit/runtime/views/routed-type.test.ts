import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { routedSubject } from '../../../../bus/subjects.js';
import { namespaceRoute, nodeRoute, SUMMARIES } from '../../../../runtime/views/pod-routes.js';
import { RoutedType } from '../../../../runtime/views/routed-type.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('a host keeps its routes when the reload that would narrow them fails, and tries again', async (t) => {
  const clock = new ManualClock();
  const announced: unknown[] = [];
  let isStoreAvailable = false;
  const pods = new RoutedType({
    bus: new MemoryBus(),
    clock,
    layout: { isScaledOut: true, onChange: () => {} } as any,
    host: 'host-1',
    type: 'pods',
    announce: (routes) => announced.push(routes),
    async reload(prepare) {
      const undo = prepare();
      if (isStoreAvailable) return;
      undo();
      throw new Error('the store is unavailable');
    },
  });
  const [namespace, node] = [namespaceRoute('shop'), nodeRoute('node-1')];
  pods.hold(namespace);
  const release = pods.hold(node);
  pods.follow(() => {});
  release();

  await clock.advance(10_000);
  t.is(pods.current, namespace | node);
  t.deepEqual(announced, [namespace | node, namespace, namespace | node]);

  isStoreAvailable = true;
  await clock.advance(10_000);
  t.is(pods.current, namespace);
});

test('a host ignores the summary of a pod that it needs whole, from a sender with its earlier routes', (t) => {
  const bus = new MemoryBus();
  const layout = { placesNamespaces: true, onChange: () => {} } as any;
  const pods = new RoutedType({
    bus,
    clock: new ManualClock(),
    layout,
    host: 'host-1',
    type: 'pods',
    announce: () => {},
    reload: async () => {},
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
  let [isOnlyHost, reloads] = [true, 0];
  const routed = new RoutedType({
    bus: { subscribe: () => ({ unsubscribe: () => {} }) },
    clock,
    layout: { onChange: () => {}, isScaledOut: true } as never,
    host: 'a',
    type: 'pods',
    announce: () => {},
    isOnlyHost: () => isOnlyHost,
    reload: async (prepare) => {
      reloads++;
      prepare();
    },
  });
  routed.follow(() => {});
  routed.hold(1n);
  await routed.load(1n);
  await clock.advance(60_000);
  t.is(reloads, 0);
  isOnlyHost = false;
  await clock.advance(60_000);
  t.deepEqual([reloads, routed.current], [1, 1n]);
});
