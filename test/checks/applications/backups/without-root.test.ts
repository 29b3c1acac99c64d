/** Backups of a user who is not root, but may use Docker. */
import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { BACKUP_API_VERSION } from '../../../../schemas/backups/backup-policy.js';
import { until } from '../../../harness/deadlines.js';
import { aPod } from '../../../harness/fixtures/a-workload.js';
import { engineForGroup } from '../../../harness/cluster/engine-proxy.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { findSkipReason } from '../../../harness/cluster/on-cluster.js';
import { whyNotReadable } from '../../../harness/cluster/other-users.js';
import { skipIf } from '../../../harness/skip-if.js';
import { startTroupe, troupeEntryPoint } from '../../../harness/cluster/troupe-process.js';
import { provideRestic, whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';

const check = skipIf(whyNoBackupCheck ?? (await findSkipReason({ runtime: 'docker' })) ?? whyNotReadable());
const user = { uid: 65_432, gid: 65_433 };
const claim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};
const pod = aPod('db', {
  image: TEST_IMAGE,
  command: ['sleep', '9999'],
  container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  pod: { terminationGracePeriodSeconds: 1, volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
});

check("an agent without root restores other users' files, and the target stays its user's", async (t) => {
  await provideRestic();
  const home = mkdtempSync(path.join(tmpdir(), 'troupe-user-'));
  t.teardown(() => rmSync(home, { recursive: true, force: true }));
  const [data, target] = [`${home}/data`, `${home}/target`];
  for (const directory of [data, target]) mkdirSync(directory);
  for (const directory of [home, data, target]) chownSync(directory, user.uid, user.gid);
  await engineForGroup(t, `${home}/docker.sock`, user.gid);
  const env = { DOCKER_HOST: `unix://${home}/docker.sock`, HOME: home };
  const { kubectl: k } = await startTroupe(t, { data, runtime: 'docker', as: { ...user, env } });
  const inPod = async (script: string): Promise<string> => {
    await k.apply(claim, pod);
    await k.ok('wait --for=condition=Ready pod/db --timeout=120s');
    return k.ok(['exec', 'db', '--', 'sh', '-ec', `cd /data; ${script}`]);
  };
  const complete = async (kind: string, spec: object): Promise<void> => {
    await k.apply({ apiVersion: BACKUP_API_VERSION, kind, metadata: { name: 'one' }, spec });
    t.regex(
      await until(
        () => k.ok(`get ${kind} one -o jsonpath={.status}`),
        (text) => /Complete|Failed/.test(text),
        240_000,
      ),
      /Complete/,
    );
  };
  const enable = ['backup', 'enable', target, `--data=${data}`, `--recovery-file=${home}/recovery`];
  execFileSync(process.execPath, [troupeEntryPoint, ...enable], { ...user, env: { ...process.env, ...env } });
  await inPod('echo paid > order; chown -R 70:71 .; chmod -R 700 .');
  await complete('BackupRun', {});
  await inPod('rm order');
  await k.ok('delete pod db');
  await complete('VolumeTransfer', { action: 'Restore', claims: [{ name: 'data' }] });
  t.is((await inPod('cat order; stat -c %u:%g:%a . order')).trim(), 'paid\n70:71:700\n70:71:700');
  t.is(execFileSync('find', [target, '!', '-uid', String(user.uid)], { encoding: 'utf8' }), '');
});
