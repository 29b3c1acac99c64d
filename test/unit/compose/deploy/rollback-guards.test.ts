import { gzipSync } from 'node:zlib';
import test from 'ava';
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { HistoryStore } from '../../../../compose/deploy/history-store.js';
import { collectOldBuilds } from '../../../../compose/deploy/old-builds.js';
import { checkKeptData, type RollbackRun } from '../../../../compose/deploy/roll-back-stack.js';
import type { RollbackPlan } from '../../../../compose/deploy/rollback-plan.js';
import { StackApi } from '../../../../compose/deploy/stack-api.js';
import { lockName } from '../../../../compose/deploy/stack-lock.js';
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
});

test('no build is deleted by an account that cannot see who else uses it', async (t) => {
  const deletions = async (isAllowed: boolean): Promise<string[]> => {
    const api = answering((path) => {
      if (isAllowed || path.includes('/namespaces/')) return { items: [] };
      throw new ServerError({ code: 403, reason: 'Forbidden', message: 'forbidden' } as never);
    });
    const commands: string[] = [];
    const docker = { read: async (words: string[]) => commands.push(words.join(' ')) && 'old old\n' };
    const run = {
      api,
      stack: 'shop',
      docker,
      store: await HistoryStore.open(api, 'shop', []),
      reporter: { progress() {} },
    };
    await collectOldBuilds(new Map([['web', { reference: 'web:new' } as never]]), run as unknown as RollbackRun);
    return commands.filter((command) => command.startsWith('image rm'));
  };
  t.deepEqual([await deletions(true), await deletions(false)], [['image rm -- web:old'], []]);
});

test("a stack's name and its label give the same lock", (t) => {
  for (const name of ['shop', 'my_shop', 'shop_', 'x'.repeat(70)]) t.is(lockName(toLabelValue(name)), lockName(name));
});
