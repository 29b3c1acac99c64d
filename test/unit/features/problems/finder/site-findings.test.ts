import test from 'ava';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { startStage } from '../../../../harness/stage/stage.js';

const aNode = (name: string, ready: string) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'troupe.dev/site': name.split('-')[0]! } },
  status: { conditions: [{ type: 'Ready', status: ready }] },
});
const aPod = (name: string, nodeName: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { namespace: 'default', name },
  spec: { nodeName, containers: [{ name: 'app', image: 'app:1' }] },
});

test('a lost node hides its pods while its whole site is offline, but not beside a ready neighbor', async (t) => {
  const { controlPlane, clock, container } = await startStage();
  t.teardown(() => controlPlane.stop());
  await controlPlane.ensure([
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { namespace: 'default', name: 'default' } },
    aNode('shop-1', 'True'),
    aNode('shop-2', 'Unknown'),
    aNode('kiosk-1', 'Unknown'),
    aPod('down', 'shop-2'),
    aPod('offline', 'kiosk-1'),
  ]);
  const later = {
    now: () => clock.now() + 3_600_000,
    monotonic: () => clock.monotonic(),
    after: clock.after.bind(clock),
  };
  const finder = new ProblemFinder({
    caches: controlPlane.caches,
    kinds: container.resolve(KindCatalog),
    clock: later,
  });
  const { problems } = await finder.find({ mayList: async () => true });
  t.deepEqual(problems.map(({ problem }) => problem.owner.name).sort(), ['down', 'kiosk-1', 'shop-2']);
});
