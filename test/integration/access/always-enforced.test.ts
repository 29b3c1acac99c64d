/**
 * A cluster created by an older version only reports what RBAC and admission would deny, until `troupe access enforce`.
 */
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const check = await onCluster();

check(
  'requests that RBAC would deny are allowed and reported, until enforcement is switched on',
  async (t, { k, namespace, troupe }) => {
    const access = async (word: string) =>
      (await runTroupe(['access', word], { env: { KUBECONFIG: troupe.kubeconfig } })).stdout;
    t.regex(await access('report'), /^Access rules are enforced in this cluster/);
    await k.ok('annotate namespace kube-system access.troupe.dev/enforced-');
    await k.ok(`label namespace ${namespace} pod-security.kubernetes.io/enforce=baseline`);
    await k.ok('create quota none --hard=configmaps=0');
    await until(
      () => k.get('quota none'),
      ({ status }) => status?.used !== undefined,
    );
    await k.apply(aPod('web', { pod: { hostNetwork: true } }));
    await k.ok('create configmap notes');
    await k.ok(`create serviceaccount ci`);
    await k.ok([
      'get',
      'pods',
      '--token',
      (await k.ok('create token ci')).trim(),
      '--kubeconfig',
      '/dev/null',
      '--server',
      troupe.url,
      '--insecure-skip-tls-verify',
    ]);

    const rows = await until(
      () => access('report'),
      (text) => /quota/.test(text) && /PodSecurity/.test(text) && /serviceaccount/.test(text),
    );
    const ci = `system:serviceaccount:${namespace}:ci`;
    t.regex(rows, new RegExp(`^${ci} +list pods in ${namespace} +no role allows it +1 `, 'm'));
    t.regex(rows, new RegExp(`create pods in ${namespace} +violates PodSecurity "baseline:latest" +1 `));
    t.regex(rows, new RegExp(`create configmaps in ${namespace} +exceeded quota: none +1 `));

    t.regex(await access('enforce'), /^Access rules are now enforced.*\n2 users or service accounts made requests/);
    t.regex(await k.fails(`get pods --as ${ci}`), /User ".*:ci" cannot list resource "pods"/);
    t.regex(await k.fails('create configmap more'), /exceeded quota: none/);
    t.is(await access('enforce'), 'Access rules are already enforced.\n');
  },
);
