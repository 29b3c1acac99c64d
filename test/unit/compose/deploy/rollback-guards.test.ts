import test from 'ava';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { HistoryStore } from '../../../../compose/deploy/history-store.js';
import { checkKeptData, type RollbackRun } from '../../../../compose/deploy/roll-back-stack.js';
import type { RollbackPlan } from '../../../../compose/deploy/rollback-plan.js';
import { StackApi } from '../../../../compose/deploy/stack-api.js';
import { lockName } from '../../../../compose/deploy/stack-lock.js';
import { labelsOfStack, stackAnnotations, toLabelValue } from '../../../../schemas/stacks/stack-labels.js';
import { KEEPS_VOLUMES_FEATURE } from '../../../../schemas/stacks/undeclared-volumes.js';

const metadata = { name: 'web', labels: labelsOfStack('shop', 'web') };
const answering = (answer: (path: string) => object): StackApi =>
  new StackApi({ json: async (_: string, path: string) => answer(path) } as unknown as ClusterClient, 'shop');

test('a rollback is refused if an older node would delete unclaimed VOLUME data', async (t) => {
  const live = {
    kind: 'Deployment',
    metadata: { ...metadata, annotations: { [stackAnnotations.imageVolumes]: 'web\n/data' } },
    spec: { replicas: 2, template: { spec: { containers: [{ image: 'web' }] } } },
  };
  const pods = { items: [{ metadata, spec: { nodeName: 'a' } }] };
  const check = (declaredFeatures: string[]) => {
    const api = answering((path) => (path.endsWith('/pods') ? pods : { status: { declaredFeatures } }));
    return checkKeptData(
      { restored: [{ live }], removed: [] } as unknown as RollbackPlan,
      { api, stack: 'shop' } as RollbackRun,
    );
  };
  await t.throwsAsync(check([]), { message: /keep its data/ });
  await t.notThrowsAsync(check([KEEPS_VOLUMES_FEATURE]));
});

test('only Secrets and ConfigMaps are copied from a revision', async (t) => {
  const store = await HistoryStore.open(
    answering(() => ({ metadata })),
    'shop',
    [],
  );
  await t.throwsAsync(store.copy({ apiVersion: 'v1', kind: 'Node', metadata }), { message: /damaged/ });
  await t.notThrowsAsync(store.copy({ apiVersion: 'v1', kind: 'Secret', metadata }));
});

test("a stack's name and its label give the same lock", (t) => {
  for (const name of ['shop', 'my_shop', 'shop_', 'x'.repeat(70)]) t.is(lockName(toLabelValue(name)), lockName(name));
});
