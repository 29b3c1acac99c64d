import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { namespaceRoute, nodeRoute } from '../../../../runtime/views/pod-routes.js';
import { RoutedType } from '../../../../runtime/views/routed-type.js';
import { ManualClock } from '../../../harness/manual-clock.js';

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
