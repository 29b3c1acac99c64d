/** Guards and controllers on the real runtime, with objects that their views have set aside. */
import test, { type ExecutionContext } from 'ava';
import { ClusterPolicies } from '../../../../actors/node-links/policies/cluster-policies.js';
import { BudgetAllowance, budgetsView } from '../../../../actors/scheduler/preemption/budgets.js';
import type { Occupant } from '../../../../actors/scheduler/preemption/choose-victims.js';
import { BoundRoles } from '../../../../gateway/access/rbac/bound-roles.js';
import type { Contained } from '../../../../runtime/containment/containment.js';
import type { Work } from '../../../../runtime/containment/work.js';
import type { Timer } from '../../../../runtime/process/clock.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import { keyOf, splitKey } from '../../../../schemas/meta/object.js';
import { recordSkippedItems } from '../../../harness/stage/skipped-items.js';
import { openControllers } from './open-controllers.js';
import { SiteViews } from '../../../../features/federation/controller/sites/site-views.js';
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';

const RBAC = 'rbac.authorization.k8s.io';
const containers = [{ name: 'c', image: 'x:1' }];
const anObject = (apiVersion: string, kind: string, key: string, more: object = {}, metadata: object = {}) => ({
  apiVersion,
  kind,
  metadata: { ...splitKey(key), ...metadata },
  ...more,
});

/** Views set aside the objects with these keys. */
async function start(t: ExecutionContext, ...keys: string[]) {
  recordSkippedItems(t);
  const aside = new Set(keys);
  const run = <T>(_: Work, fn: () => T) => fn();
  const containment = {
    tracker: { track: run, trackSync: run },
    refusalOf: ({ component, key }: Work) =>
      component.startsWith('the view') && aside.has(key) ? new Error('set aside') : undefined,
    recheckLater: (fn: () => void): Timer => stage.clock.after(100, fn),
    hasRecentIncident: () => false,
    readObjectsFrom() {},
  } as unknown as Contained['containment'];
  const stage = await openControllers(t, [], { containment });
  const { clock, controlPlane, until, client } = stage;
  const views = new LiveViews(controlPlane.caches, clock, { containment });
  const wait = (endMs = clock.now() + 1_000) => until(() => clock.now() >= endMs);
  const touch = (type: string, key: string) =>
    client.patch(type, key, { patchType: 'merge', patch: { metadata: { labels: { a: 'b' } } }, target: '' });
  return { ...stage, aside, views, wait, touch };
}

test.serial('an unreadable NetworkPolicy isolates its namespace, including an unreadable pod', async (t) => {
  const { controlPlane, views, aside, wait } = await start(t, 'default/bad');
  await controlPlane.ensure([
    anObject('networking.k8s.io/v1', 'NetworkPolicy', 'default/bad', {
      spec: { podSelector: { matchLabels: { a: 'b' } } },
    }),
    ...['default/bad', 'kube-system/web'].map((key) =>
      anObject('v1', 'Pod', key, { spec: { nodeName: 'n', containers } }),
    ),
  ]);
  const policies = await ClusterPolicies.open(views, () => {});
  const rules = policies.rulesOf('n', true)!;
  t.deepEqual([...rules.pods.values()], [{ in: ['in/default/bad'], out: ['out/default/bad'] }, {}]);
  t.deepEqual([...rules.policies.values()], [[], []]);
  aside.clear();
  await wait();
  t.deepEqual([...policies.rulesOf('n', true)!.pods.values()], [{}, {}]);
});

for (const name of ['roles', 'rolebindings'])
  test.serial(`${name} that become unreadable stop granting`, async (t) => {
    const { controlPlane, views, aside, touch } = await start(t);
    await controlPlane.ensure([
      anObject(`${RBAC}/v1`, 'Role', 'default/roles', {
        rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }],
      }),
      anObject(`${RBAC}/v1`, 'RoleBinding', 'default/rolebindings', {
        roleRef: { kind: 'Role', name: 'roles' },
        subjects: [{ kind: 'User', name: 'ann' }],
      }),
    ]);
    const roles = await BoundRoles.of(views);
    const state = () => [roles.grantsOf({ name: 'ann', groups: [] }, 'default').grants.length, roles.version];
    t.deepEqual(state(), [1, 0]);
    aside.add(`default/${name}`);
    await touch(`${name}.${RBAC}`, `default/${name}`);
    t.deepEqual(state(), [0, 1]);
  });

test.serial('an unreadable disruption budget protects all pods of its namespace', async (t) => {
  const { controlPlane, views } = await start(t, 'default/bad');
  await controlPlane.ensure([anObject('policy/v1', 'PodDisruptionBudget', 'default/bad', { spec: {} })]);
  const pods = ['default', 'other'].map(
    (namespace) => ({ key: `${namespace}/web`, identity: { namespace } }) as Occupant,
  );
  t.deepEqual([...new BudgetAllowance(await views.of(budgetsView)).violating(pods)], [pods[0]]);
});

for (const [type, owner] of [
  ['secrets', anObject('v1', 'Secret', 'default/owner')],
  [`clusterroles.${RBAC}`, anObject(`${RBAC}/v1`, 'ClusterRole', 'owner')],
] as const)
  test.serial(`an unreadable dependent of a ${owner.kind} is orphaned, not collected`, async (t) => {
    const { client, aside, wait } = await start(t, 'default/bad');
    const key = keyOf(owner.metadata.namespace, 'owner');
    await client.create(type, owner);
    const { uid } = (await client.read(type, key))!.object.metadata;
    const ownerReferences = [{ apiVersion: owner.apiVersion, kind: owner.kind, name: 'owner', uid }];
    await client.create('configmaps', anObject('v1', 'ConfigMap', 'default/bad', {}, { ownerReferences }));
    await client.delete(type, key, { propagationPolicy: 'Orphan' });
    await wait();
    t.truthy(await client.read(type, key));
    aside.clear();
    while (await client.read(type, key)) await wait();
    t.falsy((await client.read('configmaps', 'default/bad'))!.object.metadata.ownerReferences?.length);
  });

test.serial('a namespace outlives its unreadable content, and names it', async (t) => {
  const { controlPlane, client, objects, until, wait } = await start(t, 'team/bad');
  await controlPlane.ensure([anObject('v1', 'Namespace', 'team'), anObject('v1', 'Secret', 'team/bad')]);
  await client.delete('namespaces', 'team');
  await wait();
  t.regex(JSON.stringify(objects('namespaces')), /cannot read secrets team\/bad/);
  await client.delete('secrets', 'team/bad');
  await until(() => objects('namespaces').length === 2);
});

test.serial('a volume stays attached while a pod that may use it is unreadable', async (t) => {
  const { controlPlane, client, objects, until, wait } = await start(t, 'default/bad');
  const [accessModes, size] = [['ReadWriteOnce'], { storage: '1Gi' }];
  const spec = { nodeName: 'n', containers, volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] };
  const attachments = () => objects('volumeattachments.storage.k8s.io').length;
  await controlPlane.ensure([
    anObject('v1', 'PersistentVolume', 'disk', {
      spec: { accessModes, capacity: size, csi: { driver: 'a.example', volumeHandle: '1' } },
    }),
    anObject('v1', 'PersistentVolumeClaim', 'default/data', {
      spec: { accessModes, storageClassName: '', resources: { requests: size } },
    }),
    anObject('v1', 'Pod', 'default/db', { spec }),
  ]);
  await until(() => attachments() === 1);
  await client.create('pods', anObject('v1', 'Pod', 'default/bad', { spec }));
  await client.delete('pods', 'default/db', { gracePeriodSeconds: 0 });
  await wait();
  t.is(attachments(), 1);
  await client.delete('pods', 'default/bad', { gracePeriodSeconds: 0 });
  await until(() => attachments() === 0);
});

test.serial('placement pauses for an unreadable namespace, and on sites for an unreadable node', async (t) => {
  const { controlPlane, views, addNode } = await start(t, 'team', 'node');
  await controlPlane.ensure([anObject('v1', 'Namespace', 'team')]);
  const kinds = { stored: [], byType: (type: string) => type === 'namespaces' } as unknown as KindCatalog;
  const sites = new SiteViews(views, kinds);
  await sites.open();
  sites.assertComplete('default');
  t.throws(() => sites.assertComplete('team'), { message: /cannot read namespaces team/ });
  await addNode('node');
  t.throws(() => sites.assertComplete('default'), { message: /cannot read nodes node/ });
});
