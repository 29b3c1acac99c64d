/** A member whose namespace has outlived the hub's. */
import test, { type ExecutionContext } from 'ava';
import { workNameOf } from '../../../schemas/federation/allocation.js';
import { isHeld } from '../../../schemas/federation/cluster-profile.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { HubStage, type StagedMember, settings } from './hub-stage.js';

const SHOP = workNameOf('namespaces', 'shop');
const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };

const putNamespace = (eu: StagedMember, uid: string) =>
  eu.put(SHOP, namespace, { adopt: true, source: { type: 'namespaces', key: 'shop', uid } });
const putSettings = (eu: StagedMember, team: string, more = {}) =>
  eu.put('settings', settings({ team }), { source: { uid: 'settings', namespaceUid: team }, ...more });

async function runFor(eu: StagedMember, team: string): Promise<void> {
  await putNamespace(eu, team);
  await putSettings(eu, team);
  await Promise.all([SHOP, 'settings'].map((name) => eu.reported(name, 'Applied')));
}

/** The member keeps Ann's objects, and the hub has forgotten them, as after `leave`. */
async function afterAnn(t: ExecutionContext) {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await runFor(eu, 'ann');
  for (const name of [SHOP, 'settings']) await hub.client.delete(WORK_TYPE, `troupe-member-eu/${name}`);
  await hub.wait(2_000);
  return { hub, eu };
}

test("a recreated namespace neither changes nor deletes its predecessor's objects", async (t) => {
  const { hub, eu } = await afterAnn(t);
  await putSettings(eu, 'bob'); // Before the namespace's own Work.
  await eu.reported('settings', 'Applied', 'False');
  await putNamespace(eu, 'bob');
  await eu.reported(SHOP, 'Applied', 'False');
  t.regex(eu.work(SHOP)!.status!.conditions![0]!.message!, /the ConfigMap settings of another namespace named shop/);
  eu.restartAgent();
  await hub.wait(60_000);
  await putSettings(eu, 'bob', { tombstone: 'Delete' });
  await eu.reported('settings', 'Deleted');
  t.deepEqual(eu.data(), { team: 'ann' });
});

test("a tombstone alone deletes none of the predecessor's objects", async (t) => {
  const { eu } = await afterAnn(t);
  await putSettings(eu, 'bob', { tombstone: 'Delete' });
  await eu.reported('settings', 'Deleted');
  t.deepEqual(eu.data(), { team: 'ann' });
});

test('the hub is known by its UID after a rotation of its CA, and another hub takes the objects over', async (t) => {
  for (const [hubUid, applied] of [
    ['first', 'False'],
    ['second', 'True'],
  ]) {
    const { eu } = await afterAnn(t);
    const annotations = { 'troupe.dev/origin': 'old-ca+first/ann' };
    eu.api.put({ ...namespace, metadata: { ...eu.api.find('Namespace', undefined, 'shop')!.metadata, annotations } });
    await eu.put(SHOP, namespace, { adopt: true, source: { type: 'namespaces', key: 'shop', uid: 'bob', hubUid } });
    await t.notThrowsAsync(eu.reported(SHOP, 'Applied', applied));
  }
});

test('the same namespace takes its objects over again', async (t) => {
  const { eu } = await afterAnn(t);
  await runFor(eu, 'ann');
  t.deepEqual(eu.data(), { team: 'ann' });
});

for (const [title, act] of Object.entries({
  "its predecessor's objects are gone": (eu: StagedMember) => eu.api.remove(settings({})),
  'an administrator has removed the annotation': (eu: StagedMember) => eu.api.put(namespace),
}))
  test(`a recreated namespace is applied once ${title}`, async (t) => {
    const { eu } = await afterAnn(t);
    await putNamespace(eu, 'bob');
    await eu.reported(SHOP, 'Applied', 'False');
    act(eu);
    await runFor(eu, 'bob');
    t.deepEqual(eu.data(), { team: 'bob' });
  });

test('a restored hub that gets the same manifests again continues in the namespace', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  const backup = hub.stage.store.backup();
  await runFor(eu, 'ann');
  await hub.restart(backup);
  await hub.until(() => isHeld(eu.profile));
  await putNamespace(eu, 'again');
  await putSettings(eu, 'ann');
  await Promise.all([SHOP, 'settings'].map((name) => eu.reported(name, 'Applied')));
  await hub.until(() => !isHeld(eu.profile));
  t.regex(eu.api.find('Namespace', undefined, 'shop')!.metadata.annotations!['troupe.dev/origin']!, /\/again$/);
});

test('a finished Job from before the member joined is replaced only if it is a Helm hook', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  const run = async (name: string, annotations: Record<string, string>, status: string) => {
    const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name, namespace: 'shop', annotations } };
    await eu.put(name, job, { runOnce: true, source: { uid: 'first' } });
    await eu.reported(name, 'Applied');
    const conditions = [{ type: 'Complete', status: 'True' }];
    const { uid } = eu.api.put({ ...eu.api.find('Job', 'shop', name)!, status: { conditions } }).metadata;
    await hub.client.delete(WORK_TYPE, `troupe-member-eu/${name}`);
    await hub.wait(2_000);
    await eu.put(name, job, { runOnce: true, source: { uid: 'second' } });
    await eu.reported(name, 'Applied', status);
    return eu.api.find('Job', 'shop', name)!.metadata.uid === uid ? 'kept' : 'replaced';
  };
  t.is(await run('hook', { 'helm.sh/hook': 'pre-upgrade' }, 'True'), 'replaced');
  t.is(await run('migrate', {}, 'False'), 'kept');
});
