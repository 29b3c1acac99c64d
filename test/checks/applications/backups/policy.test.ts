/** `troupe backup enable`, `suspend`, `resume` and `disable`, with real restic and simulated nodes. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { ClusterSnapshot, openClusterRepository } from '../../../../features/backups/client/target/cluster-snapshot.js';
import { readRecoveryFile } from '../../../../features/backups/client/target/recovery-file.js';
import { requirePolicy, withOwnClient } from '../../../../features/backups/cluster/stored-policy.js';
import { eventually } from '../../../harness/deadlines.js';
import { skipIf } from '../../../harness/skip-if.js';
import { newDataDirectory, runTroupe, startTroupe } from '../../../harness/cluster/troupe-process.js';
import { provideRestic, whyNoBackupCheck } from '../../../harness/programs/backup-programs.js';

const check = skipIf(whyNoBackupCheck, test.serial);
const policyOf = (data: string) => withOwnClient({ data }, requirePolicy);
const backup = (data: string, ...args: string[]) => runTroupe(['backup', ...args, '--data', data]);
const awaitBackups = (data: string, count: number) =>
  eventually(async () => {
    const { status } = await policyOf(data);
    if (status?.snapshots?.length !== count || !status.lastSuccessTime || status.failure)
      throw new Error(JSON.stringify(status));
  });

async function setUp(t: ExecutionContext): Promise<Record<'data' | 'target' | 'file' | 'copy', string>> {
  await provideRestic();
  const root = newDataDirectory();
  t.teardown(async () => {
    await runTroupe(['down', '--data', `${root}/copy`]);
    rmSync(root, { recursive: true });
  });
  return {
    data: (await startTroupe(t)).dataDirectory,
    target: `${root}/target`,
    file: `${root}/file`,
    copy: `${root}/copy`,
  };
}

check('enable changes only what is given, never the key, and nothing if it fails', async (t) => {
  const { data, target, file } = await setUp(t);
  const enable = (...args: string[]) => backup(data, 'enable', '--recovery-file', file, ...args);
  await t.throwsAsync(enable(path.join(data, 'b')), { message: /would be lost with the cluster/ });
  await t.throwsAsync(enable(target, '--schedule', 'often'), { message: /spec.schedule/ });
  await t.throwsAsync(enable(target, '--exclude-site', 'x'), { message: /site x not found/ });
  await t.throwsAsync(policyOf(data), { message: /not enabled/ });
  t.false(existsSync(file) || existsSync(target));
  await enable(target, '--keep', '2d');
  await awaitBackups(data, 1);
  const [{ spec }, text] = [await policyOf(data), readFileSync(file, 'utf8')];
  t.deepEqual(spec.keep, { last: 5, daily: 2 });
  rmSync(file);
  await enable('--pause-limit', '3s');
  t.deepEqual([(await policyOf(data)).spec, readFileSync(file, 'utf8')], [{ ...spec, pauseLimitSeconds: 3 }, text]);

  const other = (await startTroupe(t)).dataDirectory;
  for (const name of [file, `${file}2`])
    await t.throwsAsync(backup(other, 'enable', target, '--recovery-file', name), { message: /another cluster/ });
  t.regex((await backup(data, 'disable')).stdout, /--keep 5,2d\./);
  await t.throwsAsync(enable(), { message: /default retention could delete: specify --keep/ });
  await enable('--keep', '5,2d');
  await awaitBackups(data, 2);
  const restic = openClusterRepository(readRecoveryFile(file), await provideRestic());
  const { id, time } = (await policyOf(data)).status!.snapshots![0]!;
  const first = await ClusterSnapshot.open(restic, { at: time });
  t.is(first.id, id);
  t.true((await first.readIndex()).namespaces.includes('default'));
  t.is((await first.readNamespace('default'))[0]!.kind, 'Namespace');
  rmSync(target, { recursive: true });
  await t.throwsAsync(enable('--keep', '3d'), { message: /is empty or not mounted/ });
  t.regex((await enable(target)).stderr, /the earlier backups are not in this target/);
  await awaitBackups(data, 1);
  await enable(`${target}2`);
  await awaitBackups(data, 1);
});

check('promise 8: a restored cluster writes nothing to the target until it is resumed', async (t) => {
  const { data, target, file, copy } = await setUp(t);
  await backup(data, 'enable', target, '--recovery-file', file);
  await awaitBackups(data, 1);
  await backup(data, 'suspend');
  const moved = `${target}2`;
  cpSync(target, moved, { recursive: true });
  const list = () => readdirSync(moved, { recursive: true });
  const before = list();
  const restore = (...args: string[]) => runTroupe(['restore', '--recovery-file', file, '--target', moved, ...args]);
  await t.throwsAsync(restore('--data', data), { message: /has a cluster already/ });
  await t.throwsAsync(restore('--data', copy, '--at', '2001-01-01T00:00:00Z'), { message: /the oldest is from/ });
  await restore('--data', copy);
  t.like((await policyOf(copy)).spec, { suspend: true, target: moved });
  t.regex((await backup(copy, 'enable', '--recovery-file', file, '--keep', '9')).stdout, /suspended/);
  t.deepEqual(list(), before);
  t.regex((await backup(copy, 'resume')).stdout, /retention is raised to 9,7d,4w,6m/);
  t.like((await policyOf(copy)).spec.keep, { last: 9, monthly: 6 });
  await awaitBackups(copy, 2);
  await restore('--data', copy);
  t.falsy((await policyOf(copy)).spec.suspend);
});

check('a takeover warns of later backups, stops the original, and is undone only with --take-over', async (t) => {
  const { data, target, file, copy } = await setUp(t);
  await backup(data, 'enable', target, '--recovery-file', file);
  await awaitBackups(data, 1);
  await runTroupe(['restore', '--recovery-file', file, '--data', copy]);
  t.like((await policyOf(copy)).status, { failure: undefined });
  await backup(data, 'now');
  t.regex((await backup(copy, 'resume')).stderr, /another copy of this cluster wrote to the target at/);
  await awaitBackups(copy, 3);
  await t.throwsAsync(backup(data, 'now'), { message: /a second copy of this cluster has taken over/ });
  await t.throwsAsync(backup(data, 'resume'), { message: /pass --take-over/ });
  await backup(data, 'disable');
  t.regex((await backup(data, 'enable', '--recovery-file', file, '--keep', '9')).stdout, /suspended.*--take-over/);
  await backup(data, 'resume', '--take-over');
  await awaitBackups(data, 4);
  await t.throwsAsync(backup(copy, 'now'), { message: /has taken over/ });

  const [first, ...others] = (await policyOf(data)).status!.snapshots!.map(({ id }) => id);
  await t.throwsAsync(backup(copy, 'delete', 'cluster', first!, '--yes'), { message: /nothing was deleted/ });
  await t.throwsAsync(backup(data, 'delete', 'cluster', first!), { message: /pass --yes/ });
  await t.throwsAsync(backup(data, 'delete', 'cluster', others.at(-1)!, '--yes'), { message: /is the last backup/ });
  await backup(data, 'delete', 'cluster', first!, '--yes');
  const { cluster } = JSON.parse((await backup(data, 'list', '--all', '-o', 'json')).stdout);
  t.deepEqual(
    cluster.map(({ id }: { id: string }) => id),
    others,
  );
});
