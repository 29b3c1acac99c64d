import test from 'ava';
import { UpLink } from '../../../../../../node-agent/node/up-link.js';
import { SystemRandom } from '../../../../../../runtime/process/random.js';
import type { AdmissionPlugin } from '../../../../../../runtime/writes/admission-plugin.js';
import type { Event, Pod, ReplicaSet } from '../../../../../../schemas/meta/object.js';
import { REQUEST_ANNOTATION } from '../../../../../../schemas/sites/image-pulls.js';
import { REGISTRY } from '../../../../../harness/stage/simulated-registry.js';
import { OLD, reasonOf, startFleet } from './fleet-stage.js';

const NEW = `${REGISTRY}/app:2`;
const MISSING = `${REGISTRY}/missing:2`;
const RECREATE = { strategy: { type: 'Recreate' } };
const ROLLING = { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } };
const stopFirst = [
  ['a DaemonSet', 'DaemonSet', {}],
  ['a StatefulSet', 'StatefulSet', {}],
  ['a Deployment with Recreate', 'Deployment', RECREATE],
  ['a Deployment with maxUnavailable', 'Deployment', ROLLING],
] as const;

for (const [title, kind, spec] of stopFirst) {
  test(`${title} keeps its pods until their nodes have the new image`, async (t) => {
    const stage = await startFleet(t, { nodes: ['a', 'b'] });
    await (await stage.deploy(kind, spec))(NEW);
    await stage.until(() => stage.pulls.length === 2);
    await stage.wait(10_000);
    t.is(stage.running(OLD), 'a,b');
    t.deepEqual(stage.pods().map(reasonOf), ['Pulling', 'Pulling']);
    for (const node of ['a', 'b']) stage.finish(node);
    await stage.until(() => stage.running(NEW) === 'a,b');
    t.is(stage.pulls.length, 2);
  });

  test(`${title} keeps its pod if the image does not exist, and a rollback leaves no trace on it`, async (t) => {
    const stage = await startFleet(t, { nodes: ['a'] });
    const update = await stage.deploy(kind, spec);
    const { uid } = stage.podOn('a')!.metadata;
    await update(MISSING);
    const failure = () => stage.all<Event>('events').find(({ reason }) => reason === 'Failed');
    await stage.until(() => reasonOf(stage.podOn('a')) === 'PullFailed' && (failure()?.count ?? 0) > 1);
    t.regex(failure()?.message ?? '', /missing:2 not found/);
    await update(OLD);
    await stage.until(() => reasonOf(stage.podOn('a')) === undefined);
    await stage.wait(2_000);
    t.deepEqual(Object.keys(stage.podOn('a')!.metadata.annotations ?? {}), []);
    t.is(stage.podOn('a')!.metadata.uid, uid);
    t.is(stage.running(OLD), 'a');
  });
}

for (const [title, kind, spec] of [stopFirst[0], stopFirst[3]])
  test(`${title} updates other sites while one is slow and one is offline, whose pods keep running`, async (t) => {
    const stage = await startFleet(t, { nodes: ['offline', 'slow', 'swift'] });
    const update = await stage.deploy(kind, spec);
    await stage.disconnect('offline');
    await update(NEW);
    await stage.until(() => stage.pulls.length === 2);
    stage.finish('swift');
    await stage.until(() => stage.running(NEW) === 'swift');
    await stage.restart('offline');
    await stage.until(() => stage.pulls.length === 3 && stage.running(OLD) === 'offline,slow');
    for (const node of ['offline', 'slow']) stage.finish(node);
    await stage.until(() => stage.running(NEW) === 'offline,slow,swift');
    t.is(stage.pulls.length, 3);
  });

test('a site that goes silent just before its pod is deleted does not block a DaemonSet', async (t) => {
  const stage = await startFleet(t, { nodes: ['a', 'b'] });
  await (await stage.deploy('DaemonSet'))(NEW);
  await stage.until(() => stage.pulls.length === 2);
  await stage.fleet.machines.get('a')!.agent.stop();
  await stage.client.delete('pods', `default/${stage.podOn('a')!.metadata.name}`);
  stage.finish('b');
  await stage.until(() => stage.running(NEW) === 'b');
  t.truthy(stage.podOn('a')?.metadata.deletionTimestamp);
});

test('no more pods pull at once than the limit allows, and an offline node gives up its slot', async (t) => {
  const stage = await startFleet(t, { nodes: ['a', 'b', 'c'], imagePullsMax: 1 });
  await (await stage.deploy('DaemonSet'))(NEW);
  await stage.wait(20_000);
  t.deepEqual(
    stage
      .pods()
      .map((pod) => reasonOf(pod) ?? '')
      .sort(),
    ['Pulling', 'WaitingForSlot', 'WaitingForSlot'],
  );
  t.is(stage.pulls.length, 1);
  stage.pulls[0]!.finish();
  await stage.wait(20_000);
  t.is(stage.pulls.length, 2);
  await stage.disconnect(stage.pulls[1]!.node);
  await stage.until(() => stage.pulls.length === 3);
});

test('a second change waits for its own image, also across a restart of the agent', async (t) => {
  const stage = await startFleet(t, { nodes: ['a'] });
  const update = await stage.deploy('Deployment', RECREATE);
  await update(NEW);
  await stage.until(() => stage.pulls.length === 1);
  // The revision exists, so that `kubectl rollout undo` returns to the running one.
  const sizes = stage.all<ReplicaSet>('replicasets.apps').map(({ spec }) => spec?.replicas);
  t.deepEqual(
    sizes.toSorted((a = 0, b = 0) => a - b),
    [0, 1],
  );
  await update(`${REGISTRY}/app:3`);
  stage.finish('a');
  await stage.until(() => stage.pulls.length === 2);
  await stage.restart('a');
  await stage.until(() => stage.pulls.length === 3);
  t.is(stage.running(OLD), 'a');
  stage.finish('a');
  await stage.until(() => stage.running(`${REGISTRY}/app:3`) === 'a');
});

test('pods do not wait on a node without a site, or on one whose agent lacks the feature', async (t) => {
  const stage = await startFleet(t, { nodes: ['a', 'hub'] });
  const update = await stage.deploy('DaemonSet', { updateStrategy: { rollingUpdate: { maxUnavailable: 2 } } });
  await update(MISSING);
  await stage.until(() => stage.running(OLD) === 'a' && reasonOf(stage.podOn('a')) === 'PullFailed');
  await stage.fleet.machines.get('a')!.agent.stop();
  const by = { patchType: 'merge', patch: { status: { declaredFeatures: null } }, target: 'status' } as const;
  await stage.client.patch('nodes', 'a', by);
  await stage.wait(2_000);
  t.truthy(stage.podOn('a')?.metadata.deletionTimestamp);
});

test('scaling down does not wait, and pods below the partition or under OnDelete pull nothing', async (t) => {
  const stage = await startFleet(t, { nodes: ['a', 'b'] });
  const update = await stage.deploy('StatefulSet', { updateStrategy: { type: 'OnDelete' } });
  const change = (spec: object) => stage.patch('statefulsets.apps', 'default/web', { spec });
  await update(NEW);
  await stage.wait(10_000);
  t.is(stage.pulls.length, 0);
  await change({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 1 } } });
  await stage.wait(10_000);
  t.deepEqual(Object.fromEntries(stage.pods().map((pod) => [pod.metadata.name, reasonOf(pod)])), {
    'web-0': undefined,
    'web-1': 'Pulling',
  });
  await change({ replicas: 1 });
  await stage.until(() => stage.pods().length === 1);
});

test('a change that needs no new image is rolled out without a pull', async (t) => {
  const stage = await startFleet(t, { nodes: ['a'] });
  await (await stage.deploy('DaemonSet'))(OLD, { hostname: 'till' });
  await stage.until(() => stage.podOn('a')?.spec.hostname === 'till' && stage.running(OLD) === 'a');
  t.is(stage.pulls.length, 0);
});

test('a container whose image is changed in place runs until the new image is there', async (t) => {
  const stage = await startFleet(t, { nodes: ['a'] });
  await stage.deploy('DaemonSet');
  const key = `default/${stage.podOn('a')!.metadata.name}`;
  const update = (image: string) => stage.patch('pods', key, { spec: { containers: [{ name: 'app', image }] } });
  const restarts = () => stage.podOn('a')?.status?.containerStatuses?.[0]?.restartCount;
  await update(MISSING);
  await stage.until(() => reasonOf(stage.podOn('a')) === 'PullFailed');
  await update(NEW);
  await stage.until(() => stage.pulls.length === 1);
  await stage.wait(10_000);
  t.deepEqual([stage.running(OLD), restarts()], ['a', 0]);
  stage.finish('a');
  await stage.until(() => stage.running(NEW) === 'a');
  t.deepEqual([restarts(), stage.pulls.length, reasonOf(stage.podOn('a'))], [1, 1, undefined]);
});

const login = btoa(JSON.stringify({ auths: { [REGISTRY]: { username: 'shop', password: 'sesame' } } }));
const aSecret = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name, namespace: 'default', annotations: { copy: 'private' } },
  data: { '.dockerconfigjson': login, other: btoa('private') },
});

for (const hasFullQuota of [false, true])
  test(`init images are pulled with the service account's secret${hasFullQuota ? ', despite a full quota' : ''}`, async (t) => {
    const stage = await startFleet(t, { nodes: ['a'] });
    const update = await stage.deploy('Deployment', RECREATE);
    await stage.client.create('secrets', aSecret('login'));
    await stage.patch('serviceaccounts', 'default/default', { imagePullSecrets: [{ name: 'login' }] });
    const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'one', namespace: 'default' } };
    if (hasFullQuota) await stage.client.create('resourcequotas', { ...quota, spec: { hard: { pods: '1' } } });
    await stage.wait(2_000);
    const local = { name: 'local', image: `${REGISTRY}/local:1`, imagePullPolicy: 'Never' };
    await update(OLD, { initContainers: [local, { name: 'init', image: NEW }] });
    await stage.until(() => stage.pulls.length === 1);
    t.like(stage.pulls[0], { image: NEW, auth: { password: 'sesame' } });
  });

test('the image that admission would give the new pod is pulled', async (t) => {
  const mirror: AdmissionPlugin = {
    name: 'Mirror',
    handles: ({ definition, operation }) => definition.type === 'pods' && operation === 'CREATE',
    change: ({ object }) => JSON.parse(JSON.stringify(object).replace('"app:2"', `"${NEW}"`)) as Pod,
  };
  const stage = await startFleet(t, { nodes: ['a'], plugins: [mirror] });
  await (await stage.deploy('DaemonSet'))('app:2');
  await stage.until(() => stage.pulls.length === 1);
  t.is(stage.running(OLD), 'a');
  stage.finish('a');
  await stage.until(() => stage.running(NEW) === 'a');
});

test('a request lets only its own node in a site read a Secret, and only the registry credentials', async (t) => {
  const stage = await startFleet(t, { nodes: ['a', 'b', 'hub'] });
  for (const name of ['login', 'unrelated']) await stage.client.create('secrets', aSecret(name));
  const request = JSON.stringify({ images: [], secrets: ['login'], template: '' });
  for (const [nodeName, text] of Object.entries({ a: request, b: '{"secrets": "login"}', hub: request })) {
    const metadata = { name: nodeName, namespace: 'default', annotations: { [REQUEST_ANNOTATION]: text } };
    const spec = { nodeName, containers: [{ name: 'app', image: OLD }] };
    await stage.client.create('pods', { apiVersion: 'v1', kind: 'Pod', metadata, spec });
  }
  await stage.until(() => stage.running(OLD) === 'a,b,hub');
  const read = (node: string, name: string, reader?: 'pull') =>
    new UpLink(stage.bus, node, new SystemRandom()).ask('getSecret', { namespace: 'default', name, reader });
  const answer = JSON.stringify(await read('a', 'login', 'pull'));
  t.true(answer.includes(login));
  t.notRegex(answer, /other|private/);
  const denied = { message: /no relationship found/ };
  await t.throwsAsync(read('a', 'login'), denied);
  await t.throwsAsync(read('a', 'unrelated', 'pull'), denied);
  for (const node of ['b', 'hub']) await t.throwsAsync(read(node, 'login', 'pull'), denied);
});
