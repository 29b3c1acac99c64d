/** Edits of `--encryption-config` while the cluster runs, and a wrong file at an upgrade. */
import assert from 'node:assert/strict';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { listSnapshots } from '../../../fleet/snapshots/local-snapshots.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { SystemTurn } from '../../../runtime/process/turn.js';
import { checkStoreFile } from '../../../runtime/snapshots/lmdb-copy.js';
import { LmdbStore } from '../../../runtime/snapshots/lmdb-store.js';
import { loadEncryption } from '../../../server/control-plane/encryption.js';
import { newDataDirectory, runTroupe, startTroupe, TroupeProcess } from '../../harness/cluster/troupe-process.js';
import { eventually } from '../../harness/deadlines.js';
import { unpack } from '../../harness/releases/release.js';

const SECRETS = '/api/v1/namespaces/default/secrets';
const MIGRATIONS = '/apis/storagemigration.k8s.io/v1/storageversionmigrations';

function writeKeys(file: string, ...names: string[]): void {
  const keys = names.map((name) => ({ name, secret: Buffer.alloc(32, name).toString('base64') }));
  const resources = [{ resources: ['secrets'], providers: [{ aesgcm: { keys } }] }];
  const document = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
  writeFileSync(file, JSON.stringify(document), { mode: 0o600 });
}

test.serial('a file without a key in use is refused everywhere, and a rotation needs no pauses', async (t) => {
  const root = newDataDirectory();
  const [data, file, saved] = [path.join(root, 'data'), path.join(root, 'keys.yaml'), path.join(root, 'saved')];
  const run = (...args: string[]) => runTroupe([...args, '--data', data]);
  t.teardown(async () => {
    await run('down', '--yes');
    rmSync(root, { recursive: true });
  });
  const post = (where: string, body: object) =>
    withOwnClient({ data }, (client) => client.json('POST', where, { body }));
  const shows = (where: string, pattern: RegExp) =>
    eventually(() =>
      withOwnClient({ data }, async (client) => assert.match(JSON.stringify(await client.get(where)), pattern)),
    );
  const migrate = (name: string) =>
    post(MIGRATIONS, { metadata: { name }, spec: { resource: { group: '', resource: 'secrets' } } });
  writeKeys(file, 'key1');
  const troupe = await startTroupe(undefined, { data, flags: ['--encryption-config', file] });
  await post(SECRETS, { metadata: { name: 'kept' }, stringData: { value: 'word' } });

  writeKeys(file, 'key2');
  const message = /cannot decrypt .* without the key "key1"/;
  for (const command of [['restart'], ['down'], ['backup', 'save', saved], ['backup', 'snapshot']])
    await t.throwsAsync(run(...command), { message });
  t.false(existsSync(saved));
  await migrate('waiting');
  await shows(`${MIGRATIONS}/waiting`, /--encryption-config was refused: cannot decrypt/);
  await shows('/troupe/v1/problems', /EncryptionConfigRefused.*key1/);
  const { stdout } = await t.throwsAsync<Error & { stdout: string }>(run('doctor'));
  t.regex(stdout, /^bad +encryption: the file of --encryption-config was refused/m);
  writeKeys(file, 'key2', 'key1', 'key3');
  await shows(`${MIGRATIONS}/waiting`, /"Succeeded"/);

  writeKeys(file, 'key3', 'key2');
  await migrate('at-once');
  await shows(`${MIGRATIONS}/at-once`, /"Succeeded"/);
  writeKeys(file, 'key3');
  await run('backup', 'save', saved);
  await run('down');
  await troupe.ended();
  await run('restore', saved, '--key-file', file);
  await shows(`${SECRETS}/kept`, new RegExp(btoa('word')));
});

test.serial('a first start with a wrong key leaves the store in the format of the last release', async (t) => {
  const root = unpack('caf57be', 'embedded');
  t.teardown(() => rmSync(root, { recursive: true }));
  const [data, file] = [path.join(root, 'data'), path.join(root, 'keys.yaml')];
  const directory = path.join(data, 'store');
  writeKeys(file, 'key1');
  const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn(), logger: silentLogger };
  const raw = await LmdbStore.open({ ...ports, directory, incarnation: 'earlier' });
  const encrypted = await (await loadEncryption({ encryptionConfig: file })).wrap(raw, ports);
  await encrypted.close();
  const options = { data, nodes: 3, flags: ['--encryption-config', file] };

  writeKeys(file, 'key2');
  t.regex((await new TroupeProcess(options).ended()).output, /cannot decrypt .* without the key "key1"/);
  t.is(checkStoreFile(path.join(directory, 'data.mdb')), 1);
  t.deepEqual(listSnapshots(data), []);
  writeKeys(file, 'key1');
  await (await startTroupe(t, options)).stop();
  t.is(checkStoreFile(path.join(directory, 'data.mdb')), 5);
});
