/** Machines are destroyed, and the manual's commands bring PostgreSQL back on another one. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import test from 'ava';
import { accessTo } from '../../../../features/backups/restic/repository-access.js';
import { sharedApiAddress } from '../../../../tools/lab/addresses.js';
import { eventually } from '../../../harness/deadlines.js';
import { parseJoinToken } from '../../../harness/lab/machine-commands.js';
import { scriptOf } from '../../../harness/manual.js';
import { skipIf } from '../../../harness/skip-if.js';
import { reboot } from '../../../harness/lab/reboot.js';
import { sees } from '../../../harness/lab/scenario.js';
import { RESTORE, RESTORE_PAGE, RESUME, startLab } from './disaster-lab.js';
import { whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';

const check = skipIf(whyNoBackupCheck, test.serial);
const ADD = "insert into orders values (0, 'later')";
const MANIFEST = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"applied"}}';

check('after all three machines are destroyed, a new one has every row', async (t) => {
  const [m1, m2, m3, m4] = await startLab(t, 4);
  await m1.run('troupe init --data /var/lib/old');
  const token = parseJoinToken(await m1.run('troupe machines token --control --uses 2'));
  for (const one of [m2, m3]) await one.run(`troupe join ${token} --data /var/lib/old`);
  await sees(m1.machine, ['m1 control', 'm2 control', 'm3 control']);
  await m1.run(`mkdir -p /var/lib/old/manifests; echo '${MANIFEST}' > a.json; ln -s ~/a.json /var/lib/old/manifests`);
  await m1.deploy('db', 'm3');
  const orders = await m1.orders('db');
  await m2.backUp(m4);
  await Promise.all([m1, m2, m3].map(({ machine }) => machine.stop()));
  t.log(await m4.run(RESTORE));
  t.is(await m4.orders('db'), orders);
  t.is(await m4.run('cat /var/lib/troupe-machine/manifests/a.json'), MANIFEST);
  await m4.run(RESUME);
  await m4.awaitBackups(2);
});

check('a single node comes back under another name and path, and a repeated restore keeps newer rows', async (t) => {
  const [m1, m2] = await startLab(t, 2);
  m1.admin = m2.admin = '.troupe';
  await m1.run('mkdir old; ln -s old .troupe; troupe up --detach --data old --runtime docker');
  for (const [name, method] of Object.entries({ db: 'Pause', cache: 'Skip', dumped: 'Command' }))
    await m1.deploy(name, 'm1', method);
  const orders = await m1.orders('db');
  await m1.backUp(m2);
  await m1.machine.stop();
  await m2.run(
    `${RESTORE} > log 2>&1 & until grep -qs '^default: ' log; do kill -0 $! || { cat log; exit 1; }; sleep 0.1; done; kill -9 $!`,
  );
  const down = { message: /data-dumped-0 has a dump[^]*1 of its claims/ };
  t.log((await t.throwsAsync(m2.run(RESTORE), down)).message);
  t.is(await m2.orders('db'), orders);
  t.is(await m2.sql('cache', "select count(*) from pg_tables where tablename = 'orders'"), '0');
  await m2.sql('db', ADD);
  await m2.run('troupe k delete volumetransfers --all; troupe down --keep-pods');
  await t.throwsAsync(m2.run(RESTORE), down);
  t.regex(await m2.orders('db'), /^20001\|/);
});

check(
  'promise 7: a worker has no key of the cluster; it keeps its newer rows through a drill and a restore',
  async (t) => {
    const [m1, m2, m3] = await startLab(t, 3);
    const init = `troupe init --api-address ${sharedApiAddress} --node-monitor-grace-period 20s`;
    await m2.run(`troupe join ${parseJoinToken(await m1.run(init))}`);
    await sees(m1.machine, ['m1 control', 'm2 pods']);
    await m1.deploy('db', 'm2');
    await m1.deploy('own', 'm1');
    const [orders, own] = [await m1.orders('db'), await m1.orders('own')];
    await m1.backUp(m3);
    await m1.sql('db', ADD);

    const access = JSON.parse(readFileSync(m1.file('shop.recovery'), 'utf8'));
    const [{ repository, node }] = JSON.parse(await m1.run('troupe k get volumebackup data-db-0 -o json')).status
      .snapshots;
    t.is(node, 'm2');
    const setUp = `set -a; . ./s3.env; TARGET=${access.target} KEY=${access.recoveryKey} REPOSITORY=${repository}`;
    const plain = `${setUp}; ${scriptOf(RESTORE_PAGE, 'Restore without Troupe')} test -s restored/*/pg/PG_VERSION`;
    t.regex(await m1.run(`${plain}; ! restic --repo $TARGET/cluster snapshots`), /wrong password/);
    const secrets = `-e ${access.recoveryKey} -e ${accessTo(access, 'cluster').password}`;
    t.is(await m2.run(`grep -rlsF ${secrets} /etc/troupe /var/lib/troupe-machine || true`), '');

    t.log(await m3.run(`${RESTORE} --wait-for-workers 0s`));
    t.is(await m3.orders('db'), orders);
    t.regex(await m1.orders('db'), /^20001\|/);
    await m3.machine.stop();

    t.log(await m1.run(`troupe reset --yes; ${RESTORE}`));
    t.regex(await m1.orders('db'), /^20001\|/);
    t.is(await m1.orders('own'), own);
  },
);

check('a workload that could run anywhere follows its host path to the new machine', async (t) => {
  const [m1, m2, m3] = await startLab(t, 3);
  const token = parseJoinToken(await m1.run('troupe init'));
  const metadata = { name: 'web', labels: { app: 'web' }, annotations: { 'backup.troupe.dev/include': '/files' } };
  const volumeMounts = [{ name: 'files', mountPath: '/files' }];
  const spec = {
    containers: [{ name: 'web', image: 'troupe/test-redis:1', command: ['sleep', '9999'], volumeMounts }],
    volumes: [{ name: 'files', hostPath: { path: '/var/lib/files', type: 'DirectoryOrCreate' } }],
    terminationGracePeriodSeconds: 1,
  };
  const deployment = { metadata, spec: { selector: { matchLabels: metadata.labels }, template: { metadata, spec } } };
  writeFileSync(m1.file('web.json'), JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', ...deployment }));
  await m1.run('troupe k apply -f web.json; troupe k rollout status deployment/web; echo paid > /var/lib/files/orders');
  await m2.run(`troupe join ${token}`);
  await sees(m1.machine, ['m1 control', 'm2 pods']);
  await m1.backUp(m3);
  await m1.machine.stop();
  t.regex(
    await m3.run(`${RESTORE} --skip-worker-volumes`),
    /Deployment\/web is now pinned to m3[^]*Restored the cluster/,
  );
  await m3.run('troupe k rollout status deployment/web');
  t.is(await m3.run('troupe k exec deployment/web -- cat /files/orders'), 'paid');
  t.notRegex(await m3.run('troupe problems || true'), /BackupFailing/);
});

check('a recovery finds out what was deleted on a surviving worker, and what has moved there', async (t) => {
  const [m1, m2] = await startLab(t, 2);
  await m2.run(`troupe join ${parseJoinToken(await m1.run('troupe init'))}`);
  await sees(m1.machine, ['m1 control', 'm2 pods']);
  await m1.deploy('deleted', 'm2');
  await m1.deploy('moved', 'm1');
  const orders = await m1.orders('deleted');
  await m1.backUp(m2);
  await m1.run('troupe k delete statefulset deleted; troupe k delete pvc data-deleted-0');
  await m1.run('troupe volume move default/data-moved-0 --to m2');
  await m1.sql('moved', ADD);

  const { message } = await t.throwsAsync(m1.run(`troupe reset --yes; ${RESTORE}`));
  t.log(message);
  t.regex(message, /data-deleted-0 gets its backup. The trash of node m2[^]*data-moved-0 stays down, because node m2/);
  t.is(await m1.orders('deleted'), orders);
  const [undelete] = /volume undelete default\/data-moved-0[^`]+/.exec(message)!;
  await m1.run('troupe k scale statefulset moved --replicas 0; troupe k delete pvc data-moved-0');
  await m1.run(`troupe ${undelete}; troupe k scale statefulset moved --replicas 1`);
  t.regex(await m1.orders('moved'), /^20001\|/);
});

check('a worker that has reached the returned control plane follows the restored one after a join', async (t) => {
  const [m1, m2, m3] = await startLab(t, 3);
  await m2.run(`troupe join ${parseJoinToken(await m1.run('troupe init'))}`);
  await sees(m1.machine, ['m1 control', 'm2 pods']);
  await m1.deploy('db', 'm2');
  await m1.backUp(m3);
  await m3.run(`${RESTORE} --skip-worker-volumes`);

  const generationIn = (text: string) => Number(/"storeGeneration":(\d+)/.exec(text)![1]);
  const workerGeneration = async () => generationIn(await m2.run('cat /var/lib/troupe-machine/node/agent.json'));
  const restored = generationIn(await m3.run('cat /var/lib/troupe-machine/node/agent.json'));
  while ((await workerGeneration()) <= restored) {
    const before = await workerGeneration();
    await reboot([m1.machine]);
    await eventually(async () => assert.ok((await workerGeneration()) > before));
  }
  await m1.deploy('stale', 'm2');

  await m2.run(`troupe join ${parseJoinToken(await m3.run('troupe machines token'))}`);
  await m3.deploy('new', 'm2');
  t.notRegex(await m2.run('docker ps'), /stale/);
  t.regex(await m3.orders('db'), /^20000\|/);
});
