/** The store key of a single node: what it hides, what happens without it, and the files that carry it. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { listSnapshots } from '../../../fleet/snapshots/local-snapshots.js';
import { checkStoreFile } from '../../../runtime/snapshots/lmdb-copy.js';
import type { Secret } from '../../../schemas/meta/object.js';
import { filesWith } from '../../harness/cluster/files-with.js';
import { newDataDirectory, runTroupe, startTroupe, TroupeProcess } from '../../harness/cluster/troupe-process.js';
import { unpack } from '../../harness/releases/release.js';
import { eventually } from '../../harness/deadlines.js';

const MARKER = 'a value that no file may have';
const OTHER_KEY = Buffer.alloc(32, 9).toString('base64');
const SECRETS = '/api/v1/namespaces/default/secrets';

const post = (data: string, where: string, body: object) =>
  withOwnClient({ data }, (client) => client.json('POST', where, { body }));
const createSecret = (data: string, name: string) =>
  post(data, SECRETS, { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { value: MARKER } });
const readSecret = (data: string, name: string) =>
  withOwnClient({ data }, async (client) => (await client.find<Secret>(`${SECRETS}/${name}`))?.data?.['value']);

function places(t: ExecutionContext): Record<'root' | 'data' | 'other' | 'file', string> {
  const root = newDataDirectory();
  const [data, other] = [path.join(root, 'data'), path.join(root, 'other')];
  t.teardown(async () => {
    for (const one of [data, other]) await runTroupe(['down', '--data', one]);
    rmSync(root, { recursive: true });
  });
  return { root, data, other, file: path.join(root, 'file') };
}

test.serial('no file has a Secret, and a start without the right key is refused and makes none', async (t) => {
  const { data, other, file } = places(t);
  const troupe = await startTroupe(undefined, { data });
  await createSecret(data, 'kept');
  await runTroupe(['backup', 'snapshot', '--data', data]);
  await createSecret(data, 'later');
  t.regex((await runTroupe(['backup', 'save', file, '--data', data])).stderr, /contains all of the cluster's secrets/);
  const keyFile = path.join(data, 'store.key');
  const key = readFileSync(keyFile, 'utf8');
  await runTroupe(['backup', 'snapshot', '--data', data]);
  await troupe.stop();
  t.deepEqual(filesWith(data, MARKER, btoa(MARKER), 'PRIVATE KEY'), []);

  t.is(statSync(keyFile).mode & 0o777, 0o600);
  t.deepEqual(filesWith(data, key.trim()), ['store.key']);
  const refusal = async (): Promise<string> => (await new TroupeProcess({ data }).ended()).output;
  rmSync(keyFile);
  t.regex(await refusal(), /^troupe: cannot decrypt the store, because \S+store\.key is missing: put .*\n$/);
  await t.throwsAsync(runTroupe(['backup', 'save', file, '--data', data]), { message: /store\.key is missing/ });
  t.false(existsSync(keyFile));
  writeFileSync(keyFile, Buffer.alloc(32).toString('base64'));
  t.regex(await refusal(), /store\.key has another key: put/);
  await t.throwsAsync(runTroupe(['backup', 'save', file, '--data', data]), { message: /store\.key has another key/ });
  await t.throwsAsync(runTroupe(['backup', 'snapshot', '--data', data]), { message: /store\.key has another key/ });
  writeFileSync(keyFile, key.slice(0, 10));
  t.regex(await refusal(), /store\.key is damaged/);

  await runTroupe(['restore', file, '--data', data]);
  t.is(await readSecret(data, 'later'), btoa(MARKER));
  await runTroupe(['backup', 'snapshot', '--data', data]); // Clears the failure.
  const [snapshot] = listSnapshots(data);
  t.true((await runTroupe(['backup', 'snapshots', '--data', data])).stdout.includes(path.basename(snapshot!.file)));
  await runTroupe(['down', '--data', data]);
  await runTroupe(['restore', snapshot!.file, '--data', other]);
  t.deepEqual([await readSecret(other, 'kept'), await readSecret(other, 'later')], [btoa(MARKER), undefined]);
});

test.serial('a running cluster restores its key file, and is not stopped while it cannot', async (t) => {
  const { data, file } = places(t);
  const keys = [{ name: 'own', secret: Buffer.alloc(32, 1).toString('base64') }];
  const resources = [{ resources: ['configmaps'], providers: [{ aesgcm: { keys } }] }];
  const config = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
  writeFileSync(file, JSON.stringify(config));
  const troupe = await startTroupe(t, { data, flags: ['--encryption-config', file] });
  const run = (command: string) => runTroupe([command, '--data', data]);
  const keyFile = path.join(data, 'store.key');
  const key = readFileSync(keyFile, 'utf8');

  rmSync(keyFile);
  mkdirSync(keyFile); // No file can take its place.
  await Promise.all([
    t.throwsAsync(run('down'), { message: /keeps running.*store\.key lacks the cluster's key/ }),
    t.throwsAsync(run('restart'), { message: /keeps running.*store\.key lacks the cluster's key/ }),
    t.throwsAsync<Error & { stdout: string }>(run('doctor')).then(({ stdout }) => t.regex(stdout, /bad +store key/)),
  ]);
  rmSync(keyFile, { recursive: true });
  await eventually(() => assert.equal(readFileSync(keyFile, 'utf8'), key));

  rmSync(file);
  await t.throwsAsync(run('down'), { message: /keeps running.*--encryption-config, is missing/ });
  writeFileSync(keyFile, OTHER_KEY);
  await troupe.stop();
  t.is(readFileSync(keyFile, 'utf8'), key);
  t.regex(filesWith(data, OTHER_KEY).join(), /^store\.key\.replaced-\w+$/);
  await runTroupe(['down', '--purge', '--data', data]);
  t.false(existsSync(data));
});

test.serial('a cluster whose store is gone does not start empty, and its snapshot restores it', async (t) => {
  const { data } = places(t);
  const troupe = await startTroupe(undefined, { data });
  await createSecret(data, 'kept');
  await runTroupe(['backup', 'snapshot', '--data', data]);
  await troupe.stop();
  rmSync(path.join(data, 'store'), { recursive: true });
  const { output } = await new TroupeProcess({ data }).ended();
  t.regex(output, /^troupe: .* has lost its store.* restore \S+1-regular-.*\n$/);
  t.false(existsSync(path.join(data, 'store')));
  await runTroupe(['restore', listSnapshots(data)[0]!.file, '--data', data]);
  t.is(await readSecret(data, 'kept'), btoa(MARKER));
});

test.serial('the saved file of a cluster with backups has no key, and opens with the recovery file', async (t) => {
  const { root, data, other, file } = places(t);
  const troupe = await startTroupe(undefined, { data });
  await createSecret(data, 'kept');
  const recovery = {
    format: 'troupe-recovery-1',
    cluster: 'a',
    target: '/none',
    recoveryKey: 'words',
    credentials: {},
  };
  const recoveryFile = path.join(root, 'recovery');
  writeFileSync(recoveryFile, JSON.stringify(recovery));
  await post(data, '/api/v1/namespaces/kube-system/secrets', {
    metadata: { name: 'troupe-backup' },
    stringData: { 'recovery-key': recovery.recoveryKey },
  });
  await post(data, '/apis/backup.troupe.dev/v1/backuppolicies', {
    apiVersion: 'backup.troupe.dev/v1',
    kind: 'BackupPolicy',
    metadata: { name: 'default' },
    spec: { target: recovery.target, targetId: 'a', installation: 'a', schedule: '0 3 * * *', suspend: true },
  });
  await troupe.stop();
  t.regex((await runTroupe(['backup', 'save', file, '--data', data])).stderr, /you need the recovery file or/);
  t.false(readFileSync(file).includes(readFileSync(path.join(data, 'store.key'), 'utf8').trim()));
  rmSync(data, { recursive: true });
  await t.throwsAsync(runTroupe(['restore', file, '--data', other]), { message: /--key-file with the recovery file/ });
  t.false(existsSync(other));
  await runTroupe(['restore', file, '--data', other, '--key-file', recoveryFile]);
  t.is(await readSecret(other, 'kept'), btoa(MARKER));
});

test.serial("the first start encrypts the last release's store, after a snapshot that takes it back", async (t) => {
  const root = unpack('caf57be', 'embedded');
  t.teardown(() => rmSync(root, { recursive: true }));
  const data = path.join(root, 'data');
  const storeFile = path.join(data, 'store', 'data.mdb');
  const plain = [btoa('p@ss: #1'), 'PRIVATE KEY'];
  t.deepEqual(filesWith(data, ...plain), ['store/data.mdb']);
  for (let starts = 0; starts < 2; starts++) await (await startTroupe(t, { data, nodes: 3 })).stop();
  t.deepEqual(filesWith(data, ...plain), []);
  t.is(checkStoreFile(storeFile), 5);
  const snapshots = listSnapshots(data);
  t.deepEqual(
    snapshots.map(({ kind }) => kind),
    ['upgrade'],
  );
  await runTroupe(['restore', snapshots[0]!.file, '--no-start', '--data', data]);
  t.is(checkStoreFile(storeFile), 1);
  t.deepEqual(filesWith(data, ...plain), ['store/data.mdb']);
});
