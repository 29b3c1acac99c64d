/**
 * Volumes of PersistentVolumeClaims on a real disk. They survive pod deletion, restarts and `down`, and are deleted
 * with their claim or with the cluster's state.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { until } from '../../harness/deadlines.js';
import { aDatabase } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { newDataDirectory, runTroupe, startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';

const why = await findSkipReason({ runtime: 'docker' });
const check = why ? test.skip : test.serial;

const database = aDatabase(TEST_IMAGE);

const startsSeen = (k: KubectlSession, count: number): Promise<string> =>
  until(
    async () => (await k.run('exec db-0 -- cat /data/pg/log')).stdout,
    (log) => log === 'started\n'.repeat(count),
    60_000,
  );

const foldersOf = ({ dataDirectory }: TroupeProcess): string[] =>
  readdirSync(path.join(dataDirectory, 'claimed-volumes')).filter((name) => !name.startsWith('.'));

check(
  `a StatefulSet's data survives a pod replacement, a Troupe restart, and a claim that is deleted and undeleted${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    const troupe = await startTroupe(t, { runtime: 'docker' });
    const k = troupe.kubectl;
    await k.apply(database);
    await startsSeen(k, 1);
    t.regex(await k.ok('exec db-0 -- ls -ldn /data'), /^drwxrwsrwx +\d+ \d+ +2000 /);
    await k.ok('delete pod db-0');
    await startsSeen(k, 2);
    await troupe.restartGateway();
    await k.ok('delete pod db-0');
    await startsSeen(k, 3);
    const [folder = ''] = foldersOf(troupe);
    t.regex(folder, /^default_data-db-0_pvc-[\da-f-]{36}$/);
    await k.ok('delete sts db');
    await k.ok('delete pvc data-db-0 --timeout=30s');
    await until(
      async () => foldersOf(troupe),
      (left) => left.length === 0,
    );
    await until(
      () => k.ok('get pv -o name'),
      (names) => names === '',
    );
    await troupe.restartGateway();
    const volume = (...args: string[]) => runTroupe(['volume', ...args, '--kubeconfig', troupe.kubeconfig]);
    await until(
      () => volume('list', '--deleted'),
      ({ stdout }) => /^default\/data-db-0 .* 24h .* deleted by a user$/m.test(stdout),
    );
    await volume('undelete', 'default/data-db-0');
    await k.apply(database);
    await startsSeen(k, 4);
  },
);

check("a retained volume outlives its claim, and remains until the cluster's state is deleted", async (t) => {
  const troupe = await startTroupe(t, { runtime: 'docker' });
  const k = troupe.kubectl;
  await k.apply(database);
  await startsSeen(k, 1);
  const { volumeName } = (await k.get('pvc data-db-0')).spec;
  await k.ok(['patch', 'pv', volumeName, '-p', '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}']);
  await k.ok('delete sts db');
  await k.ok('delete pvc data-db-0 --timeout=30s');
  await k.ok(`wait --for=jsonpath={.status.phase}=Released pv/${volumeName} --timeout=30s`);
  await k.ok(`delete pv ${volumeName} --timeout=30s`);
  await runTroupe(['down', '--data', troupe.dataDirectory]);
  const log = path.join(troupe.dataDirectory, 'claimed-volumes', foldersOf(troupe)[0]!, 'pg', 'log');
  t.is(readFileSync(log, 'utf8'), 'started\n');
  const { stdout, stderr } = await runTroupe(['down', '--purge', '--data', troupe.dataDirectory]);
  t.regex(
    stdout + stderr,
    /The data directory holds the volumes of these PersistentVolumeClaims: default\/data-db-0\.\n/,
  );
  t.false(existsSync(log));
});

check(
  'a StatefulSet created on fallback simulated nodes runs with the same volume once Docker is available',
  async (t) => {
    const data = newDataDirectory();
    const env = { DOCKER_HOST: `unix://${data}/none.sock` };
    const before = await startTroupe(undefined, { data, asBefore: true, as: { env } });
    await before.kubectl.apply(database);
    await before.kubectl.ok('rollout status sts/db --timeout=60s');
    const volume = await before.kubectl.ok('get pv -o name');
    await before.stop();
    const troupe = await startTroupe(t, { data, asBefore: true });
    // Its node has no agent, so a graceful deletion would take a minute.
    await troupe.kubectl.ok('delete pod db-0 --force');
    await startsSeen(troupe.kubectl, 1);
    t.is(await troupe.kubectl.ok('get pv -o name'), volume);
    await troupe.kubectl.ok('delete sts db');
    await troupe.kubectl.ok('delete pvc data-db-0 --timeout=30s');
    await until(
      async () => foldersOf(troupe),
      (left) => left.length === 0,
    );
  },
);
