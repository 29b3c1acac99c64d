import { gzipSync } from 'node:zlib';
import test from 'ava';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { HistoryStore } from '../../../../compose/deploy/history-store.js';
import { withDeployment } from '../../../../compose/deploy/revisions.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { checkKeptData, type RollbackRun } from '../../../../compose/deploy/roll-back-stack.js';
import { planRollback, type RollbackPlan } from '../../../../compose/deploy/rollback-plan.js';
import { StackApi } from '../../../../compose/deploy/stack-api.js';
import { lockName } from '../../../../schemas/stacks/lock-name.js';
import { labelsOfStack, stackAnnotations, stackLabels, toLabelValue } from '../../../../schemas/stacks/stack-labels.js';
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
  const record = { apiVersion: 'v1', kind: 'Secret', metadata: { ...metadata, name: 'sh.helm.release.v1.shop.v2' } };
  await t.throwsAsync(store.copy(record), { message: /damaged/ });
});

test("a rollback does not make its caller the writer of a Helm release's record", (t) => {
  const rollBackTo = (own: { name?: string; labels?: object; annotations?: object }) => {
    const before = { apiVersion: 'v1', kind: 'Secret', metadata: { ...metadata, ...own } };
    const changes = [{ id: `Secret/${before.metadata.name}`, service: 'web', before }];
    return planRollback(
      'shop',
      [{ number: 1, deployedAt: '2026-01-01T00:00:00Z', changes, unproven: [] }] as never,
      [],
    );
  };
  t.is(rollBackTo({}).restored.length, 1);
  const message = /is a record of a Helm release/;
  t.throws(() => rollBackTo({ name: 'sh.helm.release.v1.shop.v2' }), { message });
  t.throws(() => rollBackTo({ labels: { owner: 'helm' } }), { message });
  t.throws(() => rollBackTo({ annotations: { 'helm.troupe.dev/writers': 'accept' } }), { message });
});

test('the history ends at a damaged revision, but not at an interrupted save', async (t) => {
  const whole = (number: number) => gzipSync(JSON.stringify({ number, changes: [] })).toString('base64');
  const open = async (parts: Record<string, string>) => {
    const secrets = Object.entries(parts).map(([version, part]) => ({
      kind: 'Secret',
      type: 'stack.troupe.dev/revision.v1',
      metadata: { name: `revision.shop.${version}.0`, labels: { [stackLabels.history]: 'shop' } },
      data: { part },
    }));
    const { history, damage } = await HistoryStore.open(
      answering(() => ({})),
      'shop',
      secrets as never,
    );
    return [history.map(({ number }) => number), damage?.split(',')[0]];
  };
  t.deepEqual(await open({ '1.0': whole(1), '2.0': 'AAAA', '3.0': whole(3) }), [[3], 'revision 2 is damaged']);
  t.deepEqual(await open({ '1.0': whole(1), '2.0': 'AAAA' }), [[], 'revision 2 is damaged']);
  t.deepEqual(await open({ '1.0': whole(1), '2.0': 'A'.repeat(1_200_000) }), [[1], undefined]);
  t.deepEqual(await open({ '1.0': whole(1), '2.0': whole(2), '2.1': 'AAAA' }), [[2, 1], undefined]);
  const empty = gzipSync('{"number":2}').toString('base64');
  t.deepEqual(await open({ '1.0': whole(1), '2.0': empty }), [[], 'revision 2 is damaged']);
});

test('a damaged revision and the earlier ones stay as long as whole ones, and can be repaired', async (t) => {
  const secrets = new Map<string, KubeObject>();
  const api = {
    apply: async (secret: KubeObject) => secrets.set(secret.metadata.name, secret) && secret,
    delete: async (secret: KubeObject) => secrets.delete(secret.metadata.name),
  } as unknown as StackApi;
  const open = () => HistoryStore.open(api, 'shop', [...secrets.values()]);
  const deploy = async (times: number): Promise<void> => {
    for (let i = 0; i < times; i++) {
      const store = await open();
      const changes = [{ id: 'Deployment/web', service: 'web', before: undefined }];
      await store.save(withDeployment(store.history, changes, () => true, '', store.damagedNumber));
    }
  };
  const numbers = async () => (await open()).history.map(({ number }) => number);
  await deploy(2);
  const [name, whole] = [...secrets].at(-1)!;
  const damaged = { ...whole, data: { part: 'AAAA' } };
  secrets.set(name, damaged);
  await deploy(1);
  t.deepEqual(await numbers(), [3]);
  t.true((await open()).damage?.includes(`the Secret ${name} `));
  secrets.set(name, whole);
  t.deepEqual(await numbers(), [3, 2, 1]);
  secrets.set(name, damaged);
  await deploy(8);
  t.true(secrets.has(name));
  await deploy(1);
  t.deepEqual([secrets.size, (await open()).damage], [10, undefined]);
});

test("a stack's name and its label give the same lock", (t) => {
  for (const name of ['shop', 'my_shop', 'shop_', 'x'.repeat(70)]) t.is(lockName(toLabelValue(name)), lockName(name));
});
