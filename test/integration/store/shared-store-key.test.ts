/** A Redis store that has Secrets in plain text adopts the store key while it is in use. */
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { ClusterProcesses, type RoleProcess, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { filesWith } from '../../harness/cluster/files-with.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';
import { skipIf } from '../../harness/skip-if.js';

const SECRETS = '/api/v1/namespaces/default/secrets';
const MARKER = btoa('a value that no file may have');
const why = whyNoCluster();
const title = 'Secrets are encrypted once all processes have the key, and `upgrade finish` leaves none in a file';

async function restartWithKey(process: RoleProcess): Promise<void> {
  await process.stop();
  writeFileSync(path.join(process.dataDirectory, 'store.key'), Buffer.alloc(32, 7).toString('base64'));
  process.start();
  await process.prints(/ ready after|kubeconfig +\S+/);
}

(why ? test.skip : test)(why ? `${title} (skipped: ${why})` : title, async (t) => {
  const cluster = await ClusterProcesses.start({ hosts: 1 });
  t.teardown(() => cluster.stop());
  const { control, directory, url } = cluster.redis;
  await control.config('SET', 'rdbcompression', 'no'); // Compression would hide the text.
  const api = (method: string, where: string, body?: object) =>
    rawApi(cluster.kubeconfig)(method, where, body && JSON.stringify(body));
  const create = (name: string) => api('POST', SECRETS, { metadata: { name }, data: { value: MARKER } });
  const { body: before } = await until(
    () => create('before'),
    ({ status }) => status === 201,
  );
  await create('deleted');
  await api('DELETE', `${SECRETS}/deleted`);
  t.notDeepEqual(filesWith(directory, MARKER), []);
  const problems = async () => JSON.stringify((await api('GET', '/troupe/v1/problems')).body);
  t.regex(await problems(), /SecretsNotEncrypted.*store\.key.*troupe upgrade finish/);

  const [host] = cluster.hosts as [RoleProcess];
  await restartWithKey(host);
  await until(
    async () => host.log(),
    (log) => log.includes("give this host's store.key to gateway gateway"),
  );
  t.is(await control.hget('{troupe/}:records', 'encryption/store-key'), null);
  await restartWithKey(cluster.gateway);
  t.regex((await runTroupe(['upgrade', 'finish', '--store', url])).stdout, /Its Secrets are encrypted/);
  t.is((await create('after')).status, 201);
  t.regex(await problems(), /^(?!.*SecretsNotEncrypted).*"problems"/);
  t.deepEqual(filesWith(directory, MARKER, 'PRIVATE KEY'), []);
  await cluster.restartGateway();
  t.deepEqual((await api('GET', `${SECRETS}/before`)).body, before);

  await host.stop();
  rmSync(path.join(host.dataDirectory, 'store.key'));
  host.start();
  await host.prints(/^troupe: cannot decrypt the store, because \S+store\.key is missing/m);
  t.is(await host.ended(), 1);
});

skipIf(why)('a new store whose processes have the key is not reported as unencrypted', async (t) => {
  const cluster = await ClusterProcesses.start({ hosts: 1, hasStoreKey: true });
  t.teardown(() => cluster.stop());
  const { body } = await until(
    () => rawApi(cluster.kubeconfig)('GET', '/troupe/v1/problems'),
    ({ status }) => status === 200,
  );
  t.notRegex(JSON.stringify(body.problems), /SecretsNotEncrypted/);
});
