/**
 * Redis is restored from a backup. A pod that was bound after the backup is unbound in the store, but still runs on its
 * node.
 */
import '../../harness/cluster/in-cluster-setting.js';
import test from 'ava';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { ClusterProcesses } from '../../harness/cluster/cluster-processes.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';

const why = await findSkipReason({});
const check = why ? test.skip : test;

check(`a pod whose binding the store lost is bound again to its node, and not started twice${why ?? ''}`, async (t) => {
  const cluster = await ClusterProcesses.start({ nodes: 2 });
  t.teardown(() => cluster.stop());
  const k = cluster.kubectl.in('default');
  const statusOf = async () => (await k.get('pod lost')).status;
  await k.apply(aPod('lost', { pod: { schedulerName: 'by-hand' } }));
  const backup = cluster.redis.backup();
  const binding = {
    apiVersion: 'v1',
    kind: 'Binding',
    metadata: { name: 'lost' },
    target: { kind: 'Node', name: 'node-2' },
  };
  await k.ok('create --raw /api/v1/namespaces/default/pods/lost/binding -f -', { input: JSON.stringify(binding) });
  const before = await until(statusOf, ({ phase }) => phase === 'Running');
  await cluster.redis.kill();
  cluster.redis.restore(backup);
  await cluster.redis.start();
  const answered = await until(
    () => k.run('get pod lost -o json'),
    ({ code, stdout }) => code === 0 && JSON.parse(stdout).status.phase === 'Running',
  );
  const { metadata, spec, status } = JSON.parse(answered.stdout);
  t.true(BigInt(metadata.resourceVersion) > 10n ** 12n, 'the resourceVersion is from a later generation of the store');
  t.is(spec.nodeName, 'node-2');
  const [{ containerID, restartCount }] = status.containerStatuses;
  t.deepEqual([containerID, restartCount], [before.containerStatuses[0].containerID, 0]);
});
