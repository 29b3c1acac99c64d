/** `troupe store` as an administrator uses it, on a cluster of real processes. */
import test from 'ava';
import { aDeployment } from '../../harness/fixtures/a-workload.js';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { RedisServer } from '../../harness/cluster/redis-server.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { ApiClient, endpointOf, type Json, succeeded } from '../../harness/cluster/api-client.js';
import { readyPods } from '../../harness/cluster/ready-pods.js';

const why = whyNoCluster();
const real = why ? (title: string) => test.skip(`${title} (skipped: ${why})`, () => {}) : test;
const deployments = '/apis/apps/v1/namespaces/default/deployments';

real('pods keep running and are still scheduled after they move to a server that then restarts', async (t) => {
  const second = await RedisServer.start();
  t.teardown(() => second.end());
  const cluster = await ClusterProcesses.start({ hosts: 1 });
  t.teardown(() => cluster.stop());
  const client = new ApiClient(endpointOf(cluster.kubeconfig));
  t.teardown(() => client.close());
  const store = async (...words: string[]) =>
    (await runTroupe(['store', ...words, '--store', cluster.redis.url])).stdout;
  const scaleTo = async (replicas: number) => {
    const scale: Json = { metadata: { name: 'web', namespace: 'default' }, spec: { replicas } };
    await succeeded(() => client.request('PUT', `${deployments}/web/scale`, scale));
    return readyPods(client, replicas);
  };
  await succeeded(() => client.request('POST', deployments, aDeployment('web', { replicas: 1 })));
  const before = await readyPods(client, 1);

  t.regex(await store('add', 'second', second.url), /^Store server second is at redis:/);
  t.regex(await store('move', 'pods', '--to', 'second'), /pods is now on second\./);
  t.like(await scaleTo(2), before);
  await second.restart();
  t.like(await scaleTo(3), before);
  t.deepEqual(await cluster.redis.control.keys('{troupe//pods}:s:*'), []);
  const listed = await store('list');
  t.log(listed);
  t.regex(listed, /^second +redis:\S+ +Ready +\d+Mi +pods$/m);
});
