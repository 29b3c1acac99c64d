/** The gateway of a new cluster enforces the roles and bindings that the hosts store. */
import test from 'ava';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { ClusterProcesses } from '../../harness/cluster/cluster-processes.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';

process.env['TROUPE_TEST_SETTING'] = 'cluster';
const why = await findSkipReason({});
const check = why ? test.skip : test;

check(`in a multi-process cluster, permissions follow their bindings${why ? ` (skipped: ${why})` : ''}`, async (t) => {
  const cluster = await ClusterProcesses.start({ hosts: 1 });
  t.teardown(() => cluster.stop());
  const k = cluster.kubectl.in('default');
  const mayList = async () => (await k.run('auth can-i list pods --as jane')).stdout.trim();
  t.is(await mayList(), 'no');
  await k.ok('create rolebinding jane --clusterrole=view --user=jane');
  await until(mayList, (answer) => answer === 'yes');
  t.regex(await k.fails('delete pod web --as jane'), /User "jane" cannot delete resource "pods" in API group ""/);
  await k.apply(aPod('web'));
  await until(
    () => k.get('pod web --as jane'),
    ({ status }) => status.phase === 'Running',
  );
  const window = k.start(['get', '--raw', '/troupe/v1/window?resource=pods&sortBy=Age&watch=true', '--as', 'jane']);
  t.teardown(() => window.stop());
  await window.prints(/"scope":\{"namespaces":\["default"\]\}.*"key":"default\/web"/);
  await k.apply(aPod('db'));
  await window.prints(/"WindowChange","total":2.*"key":"default\/db"/);
  await k.ok('delete rolebinding jane');
  t.regex((await window.ended).stdout, /"reason":"Forbidden".*\n$/);
  await until(mayList, (answer) => answer === 'no');
});
