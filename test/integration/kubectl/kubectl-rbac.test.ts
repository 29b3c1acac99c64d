/** In a new cluster, RBAC limits users and pods, while the cluster's own components keep working. */
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const check = await onCluster();

check(
  "a service account's token has the permissions of its RoleBinding until that is deleted",
  async (t, { k, namespace, troupe }) => {
    await k.ok('create serviceaccount ci');
    const authorization = `Bearer ${(await k.ok('create token ci')).trim()}`;
    const api = rawApi(troupe.kubeconfig);
    const asCi = async (method: string, resource: string) => {
      const path = `/api/v1/namespaces/${namespace}/${resource}`;
      const answer = await api(method, path, undefined, { anonymous: true, headers: { authorization } });
      return answer.status === 200 ? 200 : `${answer.status} ${answer.body.message}`;
    };
    const refused = (verb: string, resource: string) =>
      `403 ${resource} is forbidden: User "system:serviceaccount:${namespace}:ci" cannot ${verb} resource "${resource}" in API group "" in the namespace "${namespace}"`;
    t.is(await asCi('GET', 'pods'), refused('list', 'pods'));
    await k.ok('create role reader --verb=list --resource=pods');
    await k.ok(`create rolebinding ci --role=reader --serviceaccount=${namespace}:ci`);
    t.is(await asCi('GET', 'pods'), 200);
    t.is(await asCi('GET', 'secrets'), refused('list', 'secrets'));
    t.is(await asCi('DELETE', 'pods'), refused('deletecollection', 'pods'));
    const asAccount = ['--as', `system:serviceaccount:${namespace}:ci`];
    t.is(await k.ok(['auth', 'can-i', 'list', 'pods', ...asAccount]), 'yes\n');
    t.is((await k.run(['auth', 'can-i', 'create', 'pods', ...asAccount])).stdout, 'no\n');
    t.regex(await k.ok(['auth', 'can-i', '--list', ...asAccount]), /^pods +\[\] +\[\] +\[list\]$/m);
    await k.ok('delete rolebinding ci');
    t.is(await asCi('GET', 'pods'), refused('list', 'pods'));
  },
);

check('pods run and the built-in client works without any additional role', async (t, { k, namespace, troupe }) => {
  await k.apply(aPod('web'));
  await until(
    () => k.get('pod web'),
    ({ status }) => status.phase === 'Running',
  );
  const owner = { env: { KUBECONFIG: troupe.kubeconfig } };
  t.regex((await runTroupe(['k', 'get', 'pods', '-n', namespace], owner)).stdout, /^web +1\/1 +Running/m);
  const health = String((await rawApi(troupe.kubeconfig)('GET', '/readyz?verbose')).body);
  t.regex(health, /^\[\+\]poststarthook\/rbac\/bootstrap-roles ok$/m);
});

check(
  'a user with the view role can use kubectl top, also next to the role of metrics-server',
  async (t, { k, namespace }) => {
    await k.apply(aPod('web'));
    await k.ok(`create rolebinding viewer --clusterrole=view --user=ann`);
    await k.ok('wait pod web --for=condition=Ready --timeout=30s');
    const top = await until(
      () => k.run(['top', 'pods', '--no-headers', '--as', 'ann', '-n', namespace]),
      ({ stdout, stderr }) => stdout.includes('web') || stderr.includes('Forbidden'),
    );
    t.regex(top.stdout, /^web +\d+m +\d+Mi *$/m, top.stderr);
    t.regex(await k.fails(['top', 'nodes', '--as', 'ann']), /Forbidden/);
    await k.ok('create clusterrole system:aggregated-metrics-reader --verb=get --resource=pods.metrics.k8s.io');
    await k.ok('delete clusterrole system:aggregated-metrics-reader');
  },
);
