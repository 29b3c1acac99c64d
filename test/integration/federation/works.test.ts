import test from 'ava';
import { memberUpSubject } from '../../../bus/subjects.js';
import { memberBidsOn } from '../../../features/federation/ask-member.js';
import { InternalError, StatusError } from '../../../schemas/errors.js';
import type { CallForClusterBids } from '../../../schemas/federation/bid.js';
import { conditionOf, isReachable } from '../../../schemas/federation/cluster-profile.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { HubStage, settings } from './hub-stage.js';

const labels = { app: 'web' };
const template = {
  metadata: { labels },
  spec: { containers: [{ name: 'c', image: 'web', resources: { requests: { cpu: '1' } } }] },
};
const workload = (kind: string, spec: object = {}) => ({
  apiVersion: kind === 'Job' ? 'batch/v1' : 'apps/v1',
  kind,
  metadata: { name: 'web', namespace: 'shop' },
  spec: { selector: { matchLabels: labels }, template, ...spec },
});
const pod = (owner: string, status: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name: 'web-1',
    namespace: 'shop',
    labels,
    ownerReferences: [{ apiVersion: '', kind: '', name: '', uid: owner }],
  },
  spec: template.spec,
  status,
});

test('a Work reaches only its own member, and changes follow', async (t) => {
  const hub = await HubStage.start(t);
  const [eu, us] = [await hub.join('eu'), await hub.join('us')];
  for (const currency of ['EUR', 'CHF']) {
    await eu.put('settings', settings({ currency }));
    await eu.reported('settings', 'Applied');
    t.deepEqual(eu.data(), { currency });
  }
  t.is(us.data(), undefined);
  t.is(eu.profile.status?.version?.kubernetes, 'v1.36.0');
});

test('an idle member costs no commit, and neither does a restart of its agent', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await eu.put('settings', settings({ a: '1' }));
  await eu.reported('settings', 'Applied');
  const before = hub.commits();
  await hub.wait(660_000);
  eu.restartAgent();
  await hub.wait(60_000);
  t.is(hub.commits(), before);
});

test("an object's status, replicas and unschedulable pods are reported", async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await eu.put('web', workload('Deployment', { replicas: 2 }));
  await eu.reported('web', 'Available');
  const { metadata } = eu.api.put({ ...eu.api.find('Deployment', 'shop', 'web')!, status: { readyReplicas: 1 } });
  eu.api.put(pod(metadata.uid, { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] }));
  await hub.until(() => eu.work('web')!.status!.unschedulable === 1);
  t.deepEqual(eu.work('web')!.status!.object, { generation: 1, replicas: 2, status: { readyReplicas: 1 } });
});

test("a failed version's timeout is not reported for the next version, until that has had its own deadline", async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  const conditions = [{ type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded' }];
  const change = async (spec: object) => {
    await eu.put('web', workload('Deployment', { progressDeadlineSeconds: 60, ...spec }));
    await eu.reported('web', 'Applied');
  };
  const reported = () => eu.work('web')!.status!.object!.status!['conditions'];
  await change({ template: { ...template, spec: { containers: [{ name: 'c', image: 'bad' }] } } });
  eu.api.put({ ...eu.api.find('Deployment', 'shop', 'web')!, status: { conditions } });
  await change({ template: eu.api.find('Deployment', 'shop', 'web')!.spec.template, replicas: 2 });
  t.deepEqual(reported(), conditions, 'scaling is not a new version');
  await change({ template });
  t.deepEqual(reported(), []);
  await hub.wait(61_000);
  t.deepEqual(reported(), conditions);
});

test('drift is repaired without the hub, also by a restarted agent', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await eu.put('settings', settings({ a: '1' }));
  await eu.reported('settings', 'Applied');
  eu.disconnect();
  eu.api.put(settings({ a: 'replaced' }));
  await hub.until(() => eu.data()?.['a'] === '1');
  eu.stopAgent();
  eu.api.remove(settings({}));
  eu.restartAgent();
  await hub.until(() => eu.data());
  t.deepEqual(eu.data(), { a: '1' });
});

test('repairs slow down while a controller in the member keeps undoing them', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  let repairs = 0;
  eu.api.onChange = (object) => {
    if (object?.['data']?.a === '1') hub.clock.after(1, () => eu.api.put({ ...object, data: { a: `${++repairs}!` } }));
  };
  await eu.put('settings', settings({ a: '1' }));
  await hub.wait(120_000);
  t.true(repairs > 3 && repairs < 20, `${repairs} repairs`);
});

test("a member's own object is neither changed nor deleted, unless the Work adopts it", async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  eu.api.put(settings({ owner: 'member' }));
  await eu.put('settings', settings({ owner: 'hub' }));
  t.is(await eu.reported('settings', 'Applied', 'False'), 'AlreadyExists');
  await eu.put('settings', settings({ owner: 'hub' }), { tombstone: 'Delete' });
  await eu.reported('settings', 'Deleted');
  t.deepEqual(eu.data(), { owner: 'member' });
  await eu.put('settings', settings({ owner: 'hub' }), { adopt: true });
  await eu.reported('settings', 'Applied');
  await eu.put('rival', settings({ owner: 'rival' }), { adopt: true });
  t.is(await eu.reported('rival', 'Applied', 'False'), 'AlreadyExists');
  t.deepEqual(eu.data(), { owner: 'hub' });
});

test('only a Delete tombstone deletes, and it is confirmed only when the pods are gone', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await eu.put('vanishes', settings({}, 'vanishes'));
  await eu.put('orphan', settings({}, 'orphan'));
  await eu.put('web', workload('StatefulSet'));
  await eu.reported('web', 'Applied');
  const owner = eu.api.find('StatefulSet', 'shop', 'web')!;
  eu.api.put(pod(owner.metadata.uid));
  await hub.client.delete(WORK_TYPE, 'troupe-member-eu/vanishes');
  await eu.put('orphan', settings({}, 'orphan'), { tombstone: 'Orphan' });
  await eu.put('web', workload('StatefulSet'), { tombstone: 'Delete' });
  await hub.wait(90_000);
  t.is(await eu.reported('web', 'Deleted', 'False'), 'Deleting');
  eu.api.remove(owner);
  await eu.reported('web', 'Deleted');
  await eu.reported('orphan', 'Deleted');
  t.is(eu.api.all('ConfigMap').length, 2);
  for (const orphan of eu.api.all('ConfigMap')) eu.api.remove(orphan);
  await hub.wait(30_000);
  t.deepEqual(eu.api.all('ConfigMap'), [], 'orphans are no longer repaired');
});

test('a rejection is False, any other error is Unknown, and both are retried', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  let error: Error | undefined = new InternalError('failed calling webhook');
  eu.api.intercept = (verb, ref) => {
    if (error && verb === 'apply' && ref?.kind === 'ConfigMap') throw error;
  };
  await eu.put('settings', settings({ a: '1' }));
  t.is(await eu.reported('settings', 'Applied', 'Unknown'), 'InternalError');
  error = new StatusError(422, 'Invalid', 'no');
  t.is(await eu.reported('settings', 'Applied', 'False'), 'Invalid');
  error = undefined;
  t.is(await eu.reported('settings', 'Applied'), 'Applied');
});

test("an autoscaler's replicas survive an update if the member owns them", async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await eu.put('web', workload('Deployment', { replicas: 2 }), { memberOwnsReplicas: true });
  await eu.reported('web', 'Applied');
  eu.api.put({
    ...eu.api.find('Deployment', 'shop', 'web')!,
    spec: workload('Deployment', { replicas: 7 }).spec,
  });
  await eu.put('web', workload('Deployment', { replicas: 2, paused: true }), { memberOwnsReplicas: true });
  await eu.reported('web', 'Applied');
  t.like(eu.api.find('Deployment', 'shop', 'web'), { spec: { replicas: 7, paused: true } });
});

test('a Job that finished and was cleaned up while the hub was away is reported, and never runs again', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await eu.put('job', workload('Job'), { runOnce: true });
  await eu.reported('job', 'Applied');
  eu.disconnect();
  eu.api.remove(eu.api.put({ ...eu.api.find('Job', 'shop', 'web')!, status: { succeeded: 1 } }));
  await hub.wait(5_000);
  eu.restartAgent();
  eu.connect();
  await eu.reported('job', 'Available', 'False');
  t.deepEqual(eu.work('job')!.status!.object!.status, { succeeded: 1 });
  t.deepEqual(eu.api.all('Job'), []);
});

test('a silent member is Unknown, one without its API is False, and both catch up', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  const health = () => conditionOf(eu.profile, 'ControlPlaneHealthy')?.status;
  eu.disconnect();
  await eu.put('settings', settings({ a: '1' }));
  await hub.until(() => health() === 'Unknown');
  eu.api.intercept = () => Promise.reject(new Error('connection refused'));
  await hub.wait(6_000);
  eu.connect();
  await hub.until(() => health() === 'False');
  eu.api.intercept = () => {};
  await hub.until(() => isReachable(eu.profile));
  await eu.reported('settings', 'Applied');
  t.deepEqual(eu.data(), { a: '1' });
});

test('a bid counts the nodes, reserves, and fails rather than guesses if the member cannot tell', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  const allocatable = { cpu: '4', memory: '8Gi', pods: '110' };
  eu.api.put({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'n' },
    spec: {},
    status: { allocatable, conditions: [{ type: 'Ready', status: 'True' }] },
  });
  const offer = { template, selector: { matchLabels: labels }, current: 0, count: 3, isWhole: false, outstanding: [] };
  const call = (id: string): CallForClusterBids => ({
    auction: id,
    workload: id,
    manifest: workload('Deployment'),
    ...offer,
  });
  const bid = (id: string) => memberBidsOn(hub.stage.bus).bid('eu', call(id));
  t.like(await bid('a'), { fits: 4, exists: false });
  t.like(await bid('b'), { fits: 1 });
  eu.api.intercept = (verb) =>
    verb === 'dryRun' ? Promise.reject(new StatusError(403, 'Forbidden', 'policy')) : undefined;
  t.like(await bid('c'), { fits: 0, reason: 'policy' });
  eu.api.intercept = (verb) => (verb === 'dryRun' ? Promise.reject(new InternalError('webhook')) : undefined);
  await t.throwsAsync(bid('c'), { message: /webhook/ });
});

test('a member whose health flaps causes few commits, and a deeply nested message is refused', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  eu.stopAgent();
  const heartbeat = async (message: object) => {
    let outcome: unknown;
    const ask = { id: '', address: '', method: 'heartbeat', message, budgetMs: 10_000, from: 'system' } as const;
    eu.bus.ask(memberUpSubject('eu'), ask).then(
      () => (outcome = 'accepted'),
      (error: Error) => (outcome = error.message),
    );
    await hub.until(() => outcome);
    return outcome;
  };
  const versions = new Set<string>();
  for (let i = 0; i < 60; i++) {
    t.is(await heartbeat({ apiError: `error ${i}` }), 'accepted');
    versions.add(hub.commits());
  }
  t.true(versions.size > 10 && versions.size < 30, `${versions.size} commits`);
  const nested: unknown = JSON.parse(`${'['.repeat(200)}${']'.repeat(200)}`);
  t.is(await heartbeat({ nested }), 'the message is nested too deeply');
});
