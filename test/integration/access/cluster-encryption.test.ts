/**
 * `--encryption-config` for hosts and gateways on Redis: Redis holds no readable Secret, and a running cluster can
 * rotate its key. `troupe doctor` is tested on the same cluster.
 */
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { ClusterProcesses, RoleProcess } from '../../harness/cluster/cluster-processes.js';
import { newDataDirectory, runTroupe } from '../../harness/cluster/troupe-process.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';

process.env['TROUPE_TEST_SETTING'] = 'cluster';
const why = await findSkipReason({});
const check = why ? test.skip : test;

const file = path.join(newDataDirectory(), 'encryption.yaml');

function writeKeys(...names: string[]): void {
  const providers = names.map((name) => {
    return { aesgcm: { keys: [{ name, secret: Buffer.alloc(32, name).toString('base64') }] } };
  });
  const document = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
  writeFileSync(file, JSON.stringify({ ...document, resources: [{ resources: ['secrets'], providers }] }));
}

check(
  `Redis holds no Secret in clear text, and a running cluster changes its key${why ? ` (skipped: ${why})` : ''}`,
  async (t) => {
    t.teardown(() => rmSync(path.dirname(file), { recursive: true }));
    writeKeys('key1', 'key2');
    const cluster = await ClusterProcesses.start({ hosts: 2, storeFlags: ['--encryption-config', file] });
    t.teardown(() => cluster.stop());
    const k = cluster.kubectl.in('default');
    const holds = async (words: string) => {
      const { control } = cluster.redis;
      await control.config('SET', 'rdbcompression', 'no'); // Compression would hide the text in a dump.
      const dumps = await Promise.all((await control.keys('*')).map((key) => control.dumpBuffer(key)));
      return dumps.some((dump) => dump.includes(words));
    };
    await k.ok('create secret generic login --from-literal=word=in-the-open');
    await k.ok('create configmap plain --from-literal=word=in-a-config-map');
    t.is(await k.ok('get secret login -o jsonpath={.data.word}'), btoa('in-the-open'));
    t.true(await holds('in-a-config-map'));
    for (const words of [btoa('in-the-open'), 'PRIVATE KEY']) t.false(await holds(words), words);
    writeKeys('key2', 'key1');
    const version = async () => (await k.get('secret login')).metadata.resourceVersion;
    const before = await version();
    await until(
      async () => {
        await k.ok('replace -f -', { input: await k.ok('get secret login -o json') });
        return version();
      },
      (now) => now !== before,
    );
    const servers = ['--bus', cluster.nats.url, '--store', cluster.redis.url, '--name', 'stranger'];
    const stranger = new RoleProcess('gateway', path.join(cluster.dataDirectory, 'stranger'), servers);
    await stranger.prints(
      /^troupe: cannot decrypt .* without the key "key\d" of aesgcm.*: start with --encryption-config/m,
    );
    t.is(await stranger.ended(), 1);
    const doctor = ['doctor', '--data', cluster.gateway.dataDirectory, ...servers.slice(0, 4)];
    const { stdout } = await runTroupe(doctor).catch((failed: Error & { stdout: string }) => failed);
    for (const line of [/^ok {4}certificate: API server: /m, /^look {2}Redis: rights: /m, /^ok {4}NATS: TLS: /m])
      t.regex(stdout, line);
    t.is(await k.ok('get secret login -o jsonpath={.data.word}'), btoa('in-the-open'));

    const migrate = async (name: string) => {
      const type = { apiVersion: 'storagemigration.k8s.io/v1', kind: 'StorageVersionMigration' };
      const spec = { resource: { group: '', resource: 'secrets' } };
      await k.ok('create -f -', { input: JSON.stringify({ ...type, metadata: { name }, spec }) });
      await k.ok(`wait storageversionmigration ${name} --for condition=Succeeded --timeout 60s`);
    };
    for (let i = 0; i < 6; i++) await k.ok(`create secret generic spread-${i} --from-literal=a=b`);
    writeKeys('key1', 'key2');
    await migrate('before-the-hosts-reload');
    writeKeys('key1');
    await migrate('only-if-no-object-needs-key2');
  },
);
