/** Slow and greedy teams and nodes, in a simulated cluster without random faults. */
import test, { type ExecutionContext } from 'ava';
import type { Backup } from '../../schemas/backups/backup.js';
import { API, BackupRig } from './backups/backup-rig.js';
import {
  addTeam,
  awaitFreshBackup,
  checkRestorable,
  checkSlowParty,
  clusterSnapshots,
  POLICY,
  TEAM,
} from './backups/slow-party.js';
import { runStory } from './run-story.js';

const MINUTE_MS = 60_000;

function story(title: string, tell: (t: ExecutionContext, rig: BackupRig) => Promise<void>): void {
  test.serial(title, async (t) => {
    const { failure } = await runStory(1, async (cluster, count) => {
      const rig = new BackupRig(cluster, count);
      await rig.start('Deployment');
      await tell(t, rig);
    });
    t.is(failure, undefined);
  });
}

const backUpAll = (rig: BackupRig): ReturnType<BackupRig['request']> =>
  rig.request('BackupRun', { allNamespaces: true }, 'kube-system');
const statusOf = (rig: BackupRig) => rig.own('backuppolicies', 'default')!['status'];
const teamRecord = (rig: BackupRig) => rig.own('volumebackups', `${TEAM}/${rig.nodeOf('data')}`)?.['status'];

/** The team's claim is on the database's node. */
async function addHangingTeam(rig: BackupRig): Promise<void> {
  await addTeam(rig, [rig.nodeOf('data')]);
  await (await backUpAll(rig)).ended();
  rig.nodes.hangs = (_, { repository }) => repository.startsWith(`volumes/${TEAM}/`);
}

for (const party of ['namespace', 'node'] as const)
  story(`while the jobs of one ${party} hang, the cluster and other claims are backed up again and again`, (_, rig) =>
    checkSlowParty(rig, party),
  );

story(
  'a run with an unfinished claim is no success, and its last snapshot replaces its interim one',
  async (t, rig) => {
    await addHangingTeam(rig);
    const { lastSuccessTime } = statusOf(rig);
    const run = await backUpAll(rig);
    await awaitFreshBackup(rig);
    t.like(run.read()!['status'], { phase: 'Running' });
    t.is(statusOf(rig).lastSuccessTime, lastSuccessTime);
    const [before, interim] = clusterSnapshots(rig).slice(-2);
    t.not(interim!.tag, run.read()!.metadata.uid, 'a restore from it would conclude the run');
    rig.nodes.hangs = undefined;
    t.like(await run.ended(), { phase: 'Complete', message: 'Claims: 3 backed up, 0 skipped, 0 not covered' });
    t.deepEqual(
      clusterSnapshots(rig).map(({ tag }) => tag),
      [before!.tag, run.read()!.metadata.uid],
    );
    t.false(rig.nodes.bucket.has(interim!.id));
  },
);

story("a slow claim keeps the snapshot that the cluster's snapshots of the meantime list", async (t, rig) => {
  await addHangingTeam(rig);
  const earlier = teamRecord(rig).snapshots.at(-1).id;
  const slow = await rig.request('BackupRun', {}, TEAM);
  await rig.until('it hangs', () => rig.nodes.hanging > 0);
  t.like(await (await rig.request('BackupRun', {})).ended(), { phase: 'Complete' });
  await rig.write('PATCH', `${POLICY}/status`, { status: { snapshots: clusterSnapshots(rig).slice(-1) } });
  rig.nodes.hangs = undefined;
  await slow.ended();
  for (let i = 0; i < 2; i++) await (await rig.request('BackupRun', {}, TEAM)).ended();
  checkRestorable(rig);
  t.true(rig.nodes.bucket.has(earlier));
});

story('scheduled runs do not pile up behind a hanging claim, and each backs up the others', async (t, rig) => {
  await addHangingTeam(rig);
  await rig.write('PATCH', POLICY, { spec: { schedule: '@every 5m' } });
  for (let i = 0; i < 4; i++) await awaitFreshBackup(rig);
  const statuses = rig.runs().map(({ status }) => `${status?.phase}: ${status?.message}`);
  t.is(statuses.filter((status) => status.startsWith('Running')).length, 2);
  const gaveWay = `Failed: a later backup took over while this one waited for ${TEAM}/${rig.nodeOf('data')}`;
  t.is(statuses.filter((status) => status === gaveWay).length, 2);
  t.is(rig.nodes.hanging, 1);
  t.is(clusterSnapshots(rig).length, 3, 'snapshots still expire');
  checkRestorable(rig);
});

story("a hanging claim hides no failure of another team's", async (t, rig) => {
  await addHangingTeam(rig);
  await addTeam(rig, rig.otherNodes().slice(0, 1), 'other');
  rig.cluster.machines.get(rig.otherNodes()[0]!)!.crashAgent();
  await rig.client.sleep(MINUTE_MS);
  const run = await backUpAll(rig);
  await rig.until('the policy shows it', () => statusOf(rig).failure, 5 * MINUTE_MS);
  t.regex(statusOf(rig).failure.message, /^failed to back up other\/node-\d: node .* is not ready$/);
  t.like(run.read()!['status'], { phase: 'Running' });
});

story('a team that creates a hundred runs has one running and three waiting', async (t, rig) => {
  await addHangingTeam(rig);
  await rig.request('BackupRun', {}, TEAM);
  await rig.until('it hangs', () => rig.nodes.hanging > 0);
  const run = { apiVersion: 'backup.troupe.dev/v1', kind: 'BackupRun', spec: {} };
  for (let i = 0; i < 100; i++)
    await rig.write('POST', `${API}/namespaces/${TEAM}/backupruns`, { ...run, metadata: { name: `run-${i}` } });
  t.like(await (await rig.request('BackupRun', {})).ended(), { phase: 'Complete' });
  const own = rig.runs().filter(({ metadata }) => metadata.namespace === TEAM);
  const count = (phase: string): number => own.filter(({ status }: Backup) => status?.phase === phase).length;
  t.deepEqual(['Running', 'Pending', 'Failed'].map(count), [1, 3, 10]);
});

story('a removal that hangs in the repository of one team holds up no backup and no other removal', async (t, rig) => {
  await addTeam(rig, [rig.nodeOf('data')]);
  rig.nodes.hangs = (_, { kind, repository }) => kind === 'forget' && repository.startsWith(`volumes/${TEAM}/`);
  while (rig.nodes.hanging === 0) {
    const run = await rig.request('BackupRun', {}, TEAM);
    await rig.until('it ends or hangs', () => rig.nodes.hanging > 0 || run.read()?.['status']?.completionTime);
  }
  const [first] = rig.recordOf('data').snapshots;
  await rig.write('PATCH', `${POLICY}/status`, { status: { snapshots: clusterSnapshots(rig).slice(-1) } });
  await rig.write('PATCH', `${API}/namespaces/default/volumebackups/data/status`, {
    status: { snapshots: [], expired: [{ targetId: 'one', repository: first.repository, tag: first.tag }] },
  });
  t.like(await (await rig.request('BackupRun', {})).ended(), { phase: 'Complete' });
  t.false(rig.nodes.bucket.has(first.id));
  t.is(rig.nodes.hanging, 1);
});

story(
  "a copy that fails beside another team's slow copy is repeated when it has the disk to itself",
  async (t, rig) => {
    await addHangingTeam(rig);
    await rig.request('BackupRun', {}, TEAM);
    await rig.until('it hangs', () => rig.nodes.hanging > 0);
    rig.nodes.lacksRoom = () => rig.nodes.hanging > 0;
    const run = await rig.request('BackupRun', {});
    await rig.client.sleep(2 * MINUTE_MS);
    t.like(run.read()!['status'], { phase: 'Running', message: 'Waiting for other backups' });
    rig.nodes.hangs = undefined;
    t.like(await run.ended(), { phase: 'Complete' });
  },
);

story('what a failed dump has uploaded is removed, but not what a failed copy has', async (t, rig) => {
  await rig.write('PATCH', '/api/v1/namespaces/default/persistentvolumeclaims/log', {
    metadata: { annotations: { 'backup.troupe.dev/method': 'Command' } },
  });
  rig.nodes.lacksRoom = () => true;
  t.like(await (await backUpAll(rig)).ended(), { phase: 'Failed' });
  t.deepEqual([rig.recordOf('data').expired.length, rig.recordOf('log').expired.length], [1, 0]);
});

story('a node whose restic cannot restore is reported until it has a newer one', async (t, rig) => {
  rig.nodes.outdated.add(rig.nodeOf('data'));
  const { phase, message } = await (await backUpAll(rig)).ended();
  t.is(phase, 'Complete');
  t.regex(message, /Restores need a newer restic on node node-\d/);
  t.deepEqual(statusOf(rig).outdatedResticNodes, [rig.nodeOf('data')]);
  rig.nodes.outdated.clear();
  await (await backUpAll(rig)).ended();
  t.is(statusOf(rig).outdatedResticNodes, undefined);
});

story('a worker that poses as the control plane can neither report a takeover nor save the cluster', async (t, rig) => {
  rig.nodes.impostor = 'node-1';
  rig.nodes.jobs.length = 0;
  rig.cluster.crash();
  t.like(await (await backUpAll(rig)).ended(), { phase: 'Complete' });
  const asked = new Set(rig.nodes.jobs.filter(({ node }) => node === 'node-1').map(({ kind }) => kind));
  asked.delete('snapshot');
  t.deepEqual([...asked], ['identify']);
});
