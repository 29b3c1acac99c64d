/** Access rules are enforced whatever kube-system's annotations say. */
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';

const check = await onCluster();

check('no write to kube-system turns off RBAC, quotas or Pod Security', async (t, { k, namespace, troupe }) => {
  const annotation = 'access.troupe.dev/enforced';
  await k.ok(`annotate namespace kube-system ${annotation}-`);
  await k.ok(`annotate namespace kube-system --overwrite ${annotation}=false`);
  const patch = JSON.stringify({ metadata: { annotations: null } });
  await k.ok(['patch', 'namespace', 'kube-system', '--subresource', 'status', '--type', 'merge', '-p', patch]);
  t.is((await k.get('namespace kube-system')).metadata.annotations[annotation], 'true', 'release 0.3.0 needs it');

  await k.ok(`label namespace ${namespace} pod-security.kubernetes.io/enforce=baseline`);
  await k.ok('create quota none --hard=configmaps=0');
  await until(
    () => k.get('quota none'),
    ({ status }) => status?.used !== undefined,
  );
  await t.throwsAsync(k.apply(aPod('web', { pod: { hostNetwork: true } })), { message: /violates PodSecurity/ });
  t.regex(await k.fails('create configmap notes'), /exceeded quota: none/);
  t.regex(await k.fails('get pods --as jane'), /User "jane" cannot list resource "pods"/);

  const access = async (word: string) =>
    (await runTroupe(['access', word], { env: { KUBECONFIG: troupe.kubeconfig } })).stdout;
  t.regex(await access('report'), /^Access rules are enforced in this cluster/);
  t.is(await access('enforce'), 'Access rules are already enforced.\n');
});
