/** A target's ownership and the expiry of its snapshots, in a simulated cluster without random faults. */
import test, { type ExecutionContext } from 'ava';
import { API, BackupRig, CORE } from './backups/backup-rig.js';
import { runStory } from './run-story.js';

const POLICY = `${API}/backuppolicies/default`;

const story = (title: string, tell: (t: ExecutionContext, rig: BackupRig) => Promise<void>) =>
  test.serial(title, async (t) => {
    const { failure } = await runStory(1, async (cluster, count) => {
      const rig = new BackupRig(cluster, count);
      await rig.start('Deployment');
      await tell(t, rig);
    });
    t.is(failure, undefined);
  });

/** Without a namespace, the runs are for all. Returns the last result. */
async function backUp(rig: BackupRig, times = 1, namespace?: string): Promise<string> {
  let result = '';
  for (let i = 0; i < times; i++) {
    const run = await rig.request('BackupRun', { allNamespaces: !namespace }, namespace ?? 'kube-system');
    const { phase, message } = await run.ended();
    result = `${phase}: ${message}`;
  }
  return result;
}
const statusOf = (rig: BackupRig) => rig.own('backuppolicies', 'default')!['status'];
const idsOf = (catalog: { snapshots: { id: string }[] }) => catalog.snapshots.map(({ id }) => id);
const areStored = (rig: BackupRig, ids: string[]) => ids.every((id) => rig.nodes.bucket.has(id));
const addNamespace = (rig: BackupRig, name: string) => rig.write('POST', '/api/v1/namespaces', { metadata: { name } });

story('a replaced cluster reports that at its start, and neither backs up nor moves', async (t, rig) => {
  const before = [...rig.nodes.bucket.keys()];
  rig.takeOver();
  rig.cluster.crash();
  await rig.until('it notices', () => rig.own('backuppolicies', 'default')!['spec'].suspend);
  t.regex(statusOf(rig).takenOver.message, /a second copy of this cluster has taken over/);
  await rig.write('PATCH', POLICY, { spec: { suspend: null } });
  t.regex(await backUp(rig), /^Failed: backups are suspended, because a second copy/);
  const move = { action: 'Move', claims: [{ name: 'data' }], node: rig.otherNodes()[0] };
  t.like(await (await rig.request('VolumeTransfer', move)).ended(), { phase: 'Failed' });
  t.deepEqual([...rig.nodes.bucket.keys()], before);
  t.is(statusOf(rig).failure, undefined);
});

story('a move is the first to notice a takeover', async (t, rig) => {
  const before = [...rig.nodes.bucket.keys()];
  rig.takeOver();
  const move = { action: 'Move', claims: [{ name: 'data' }], node: rig.otherNodes()[0] };
  t.regex((await (await rig.request('VolumeTransfer', move)).ended()).message, /a second copy/);
  t.deepEqual([...rig.nodes.bucket.keys()], before);
});

story('a run that is replaced halfway removes nothing', async (t, rig) => {
  await backUp(rig);
  const before = [...rig.nodes.bucket.keys()];
  const run = await rig.request('BackupRun', { allNamespaces: true }, 'kube-system');
  await rig.until('it copies', () => run.read()?.['status']?.message?.startsWith('Backing up'));
  rig.takeOver();
  t.regex((await run.ended()).message, /a second copy/);
  t.true(areStored(rig, before));
});

story('a run that is replaced while it saves the cluster removes nothing', async (t, rig) => {
  await backUp(rig);
  const before = [...rig.nodes.bucket.keys()];
  const run = await rig.request('BackupRun', { allNamespaces: true }, 'kube-system');
  await rig.until('it saves', () => run.read()?.['status']?.message?.startsWith("Backing up the cluster's"));
  rig.takeOver();
  t.regex((await run.ended()).message, /a second copy/);
  t.true(areStored(rig, before));
});

story('a cluster whose disk was reverted does not make its stale data the newest backup', async (t, rig) => {
  const { head } = statusOf(rig);
  await backUp(rig);
  await rig.write('PATCH', `${POLICY}/status`, { status: { head } });
  t.regex(await backUp(rig), /^Failed: .* a clone of this machine wrote .* or this machine's disk was reverted/);
});

story("one team's runs expire none of the cluster's snapshots, and none of another team's", async (t, rig) => {
  for (const name of ['team', 'other']) await addNamespace(rig, name);
  await backUp(rig);
  await backUp(rig, 1, 'other');
  const before = [...idsOf(statusOf(rig)), ...idsOf(rig.recordOf('data'))];
  t.regex(await backUp(rig, 5, 'team'), /^Complete/);
  t.true(areStored(rig, before));
  t.deepEqual(
    statusOf(rig).snapshots.map(({ namespace }: { namespace?: string }) => namespace),
    [undefined, undefined, 'other', 'team', 'team'],
  );
  await backUp(rig, 2);
  t.is(statusOf(rig).snapshots.length, 2);
});

story('the last snapshot of a deleted namespace stays, also if its name is used again', async (t, rig) => {
  await addNamespace(rig, 'shop');
  await backUp(rig, 2);
  const last = idsOf(statusOf(rig)).at(-1)!;
  await rig.write('DELETE', '/api/v1/namespaces/shop');
  await rig.until('it is gone', () => !rig.get('namespaces', 'shop'));
  await addNamespace(rig, 'shop');
  await backUp(rig, 4);
  t.like(statusOf(rig).snapshots, [{ id: last, lastOf: [{ name: 'shop' }] }]);
  t.is(statusOf(rig).snapshots.length, 3);
  t.true(areStored(rig, [last]));
});

story("a recreated claim does not rotate out its predecessor's snapshots, and gets one by its ID", async (t, rig) => {
  const content = () => rig.nodes.disks.get(rig.nodeOf('data'))!.entries.get(rig.volumeOf('data')) as { value: number };
  content().value = 7;
  await backUp(rig);
  const before = idsOf(rig.recordOf('data'));
  await rig.write('DELETE', `${CORE}/persistentvolumeclaims/data`);
  await rig.write('DELETE', `${CORE}/pods`);
  await rig.until('the claim is gone', () => !rig.volumeOf('data'));
  await rig.createClaim('data');
  await rig.until('it runs', () => rig.all('pods').some(({ status }) => status.phase === 'Running'));
  t.regex(await backUp(rig, 4), /^Complete: Claims: 2 backed up/);
  t.deepEqual(idsOf(rig.recordOf('data')).slice(0, before.length), before);
  const restore = async (snapshot: string) =>
    (await rig.request('VolumeTransfer', { action: 'Restore', claims: [{ name: 'data', snapshot }] })).ended();
  t.regex((await restore('ffffffff')).message, /has no snapshot ffffffff/);
  t.like(await restore(before.at(-1)!.slice(0, 8)), { phase: 'Complete' });
  t.is(content().value, 7);
});

story('a shorter retention expires nothing at once', async (t, rig) => {
  await rig.write('PATCH', POLICY, { spec: { keep: { last: 4 } } });
  await backUp(rig, 2);
  const before = [...idsOf(statusOf(rig)), ...idsOf(rig.recordOf('data'))];
  await rig.write('PATCH', POLICY, { spec: { keep: { last: 1 } } });
  await backUp(rig);
  t.true(areStored(rig, before));
  t.like(statusOf(rig).retention, { keep: { last: 4 }, shortening: { daysLeft: 7 } });
});

story("a snapshot that the target has lost leaves the cluster's catalog", async (t, rig) => {
  const [lost] = idsOf(statusOf(rig));
  rig.nodes.bucket.delete(lost!);
  await backUp(rig);
  t.false(idsOf(statusOf(rig)).includes(lost!));
});

story('the suspended runs of a restored cluster are no failure of its backups', async (t, rig) => {
  rig.nodes.installation = 'second';
  rig.cluster.crash();
  await rig.client.sleep(10_000);
  t.regex(await backUp(rig), /^Failed: backups are suspended/);
  t.is(statusOf(rig).failure, undefined);
});
