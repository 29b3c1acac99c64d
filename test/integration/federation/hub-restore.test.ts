import test, { type ExecutionContext } from 'ava';
import {
  ACCEPT_RESTORE_ANNOTATION,
  CLUSTER_PROFILE_TYPE,
  isHeld,
  profileKeyOf,
} from '../../../schemas/federation/cluster-profile.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { HubStage, settings } from './hub-stage.js';

/** After the backup, `eu` gets a change, a new Work and a deletion. `us` gets nothing. */
async function restoredHub(t: ExecutionContext) {
  const hub = await HubStage.start(t);
  const [eu, us] = [await hub.join('eu'), await hub.join('us')];
  for (const member of [us, eu]) {
    await member.put('settings', settings({ version: '1' }));
    await member.put('old', settings({}, 'old'));
    await member.reported('old', 'Applied');
  }
  const backup = hub.stage.store.backup();
  await eu.put('settings', settings({ version: '2' }));
  await eu.put('new', settings({}, 'new'));
  await eu.put('old', settings({}, 'old'), { tombstone: 'Delete' });
  await eu.reported('old', 'Deleted');
  await hub.client.delete(WORK_TYPE, 'troupe-member-eu/old');
  await hub.wait(1_000);
  await hub.restart(backup);
  const state = () => [eu.data()?.['version'], eu.data('new') !== undefined, eu.data('old') !== undefined];
  return { hub, eu, us, state };
}

test('a restarted hub goes on without holding a member', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await eu.put('settings', settings({ version: '1' }));
  await eu.reported('settings', 'Applied');
  const before = eu.profile.status!.storeGeneration!;
  await hub.restart();
  await eu.put('settings', settings({ version: '2' }));
  await eu.reported('settings', 'Applied');
  await hub.until(() => eu.profile.status!.storeGeneration! > before);
  t.deepEqual([eu.data(), isHeld(eu.profile)], [{ version: '2' }, false]);
});

test('a hub restored from an old backup changes nothing, even after later writes and an agent restart', async (t) => {
  const { hub, eu, us, state } = await restoredHub(t);
  await hub.until(() => isHeld(eu.profile));
  t.deepEqual(eu.profile.status!.differingWorks, ['new', 'old', 'settings']);
  for (let version = 3; version < 30; version++) await eu.put('settings', settings({ version: String(version) }));
  await eu.put('new', settings({}, 'new'), { tombstone: 'Delete' });
  eu.restartAgent();
  eu.api.remove(settings({}));
  await hub.wait(60_000);
  t.deepEqual(state(), ['2', true, false]);
  t.is(eu.work('settings')!.status!.observedGeneration, 1, 'the status of a lost generation is not recorded');
  await us.put('settings', settings({ version: '3' }));
  await us.reported('settings', 'Applied');
  t.false(isHeld(us.profile));
});

test('a held member follows again once the hub has the same Works', async (t) => {
  const { hub, eu, state } = await restoredHub(t);
  await hub.until(() => isHeld(eu.profile));
  await eu.put('settings', settings({ version: '2' }));
  await eu.put('new', settings({}, 'new'));
  await hub.client.delete(WORK_TYPE, 'troupe-member-eu/old');
  await hub.until(() => !isHeld(eu.profile));
  await eu.reported('new', 'Applied');
  t.deepEqual(state(), ['2', true, false]);
});

test('an operator can overrule a held member, which still deletes nothing without a tombstone', async (t) => {
  const { hub, eu, state } = await restoredHub(t);
  await hub.until(() => isHeld(eu.profile));
  const accept = (value: string) =>
    hub.client.patch(CLUSTER_PROFILE_TYPE, profileKeyOf('eu'), {
      patchType: 'merge',
      patch: { metadata: { annotations: { [ACCEPT_RESTORE_ANNOTATION]: value } } },
      target: '',
    });
  await t.throwsAsync(accept('true'), { message: /status\.heldAt/ });
  await accept('0.0');
  await hub.wait(20_000);
  t.true(isHeld(eu.profile), 'an acceptance of another state does not count');
  await accept(eu.profile.status!.heldAt!);
  await hub.until(() => !isHeld(eu.profile) && eu.data('old'));
  await hub.wait(20_000);
  t.deepEqual(state(), ['1', true, true]);
});

test('a Job that is applied again at a restored hub keeps its result, and does not run again', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  const backup = hub.stage.store.backup();
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'migrate', namespace: 'shop' } };
  const inMember = () => eu.api.find('Job', 'shop', 'migrate')!;
  const result = () => eu.work('migrate')!.status?.object?.status;
  await eu.put('migrate', job, { runOnce: true, source: { uid: 'first' } });
  await eu.reported('migrate', 'Applied');
  const { uid } = inMember().metadata;
  const status = { conditions: [{ type: 'Complete', status: 'True' }] };
  eu.api.put({ ...inMember(), status });
  await hub.until(result);
  await hub.restart(backup);
  await hub.until(() => isHeld(eu.profile));
  await eu.put('migrate', job, { runOnce: true, source: { uid: 'second' } });
  await hub.until(() => !isHeld(eu.profile));
  await eu.reported('migrate', 'Applied');
  t.deepEqual([result(), inMember().metadata.uid], [status, uid]);
});

test('an overruled member keeps the claims of the replicas that were added after the backup', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  const scale = async (replicas: number) => {
    const persistentVolumeClaimRetentionPolicy = { whenScaled: 'Delete' };
    const spec = { replicas, volumeClaimTemplates: [{}], persistentVolumeClaimRetentionPolicy };
    await eu.put('db', {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'db', namespace: 'shop' },
      spec,
    });
    await eu.reported('db', 'Applied');
  };
  const state = (spec = eu.api.find('StatefulSet', 'shop', 'db')!['spec']) =>
    `${spec.replicas} ${spec.persistentVolumeClaimRetentionPolicy.whenScaled}`;
  await scale(1);
  const backup = hub.stage.store.backup();
  await scale(2);
  await hub.restart(backup);
  await hub.until(() => isHeld(eu.profile));
  const patch = { metadata: { annotations: { [ACCEPT_RESTORE_ANNOTATION]: eu.profile.status!.heldAt } } };
  await hub.client.patch(CLUSTER_PROFILE_TYPE, profileKeyOf('eu'), { patchType: 'merge', patch, target: '' });
  await hub.until(() => state().startsWith('1'));
  eu.restartAgent();
  await hub.wait(20_000);
  t.is(state(), '1 Retain');
  await scale(3);
  t.is(state(), '3 Delete');
});
