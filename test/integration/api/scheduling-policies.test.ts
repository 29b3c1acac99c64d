/** ScoringPolicies and fair shares as the manual describes them, with the real kubectl and RBAC. */
import { until } from '../../harness/deadlines.js';
import { aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const check = await onCluster({ nodes: 4 });

const apiVersion = 'scheduling.troupe.dev/v1';
const RBAC = 'rbac.authorization.k8s.io';

const explain = async (kubeconfig: string, namespace: string, pod: string): Promise<string> =>
  (await runTroupe(['explain-placement', '--kubeconfig', kubeconfig, pod, '-n', namespace])).stdout;

const binding = (kind: string, role: string, user: string) => ({
  apiVersion: `${RBAC}/v1`,
  kind,
  metadata: { name: user },
  roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: role },
  subjects: [{ apiGroup: RBAC, kind: 'User', name: user }],
});

check(
  'a publisher can write only the table of its own policy, which then steers pods',
  async (t, { k, namespace, troupe }) => {
    const spec = { podSelector: { matchLabels: { app: 'batch' } }, weight: 2, validForSeconds: 900 };
    const rule = {
      apiGroups: ['scheduling.troupe.dev'],
      resources: ['scoringpolicies/status'],
      verbs: ['get', 'patch'],
    };
    await k.apply(
      ...['power', 'other'].map((name) => ({ apiVersion, kind: 'ScoringPolicy', metadata: { name }, spec })),
      {
        apiVersion: `${RBAC}/v1`,
        kind: 'ClusterRole',
        metadata: { name: 'power' },
        rules: [{ ...rule, resourceNames: ['power'] }],
      },
      binding('ClusterRoleBinding', 'power', 'publisher'),
    );
    const value = { renewTime: new Date().toISOString(), nodes: { 'node-3': 100 } };
    const patch = [
      '--as',
      'publisher',
      '--type',
      'json',
      '-p',
      JSON.stringify([{ op: 'add', path: '/status', value }]),
    ];
    t.regex(await k.fails(['patch', 'scoringpolicy', 'other', '--subresource', 'status', ...patch]), /Forbidden/);
    t.regex(await k.fails(['patch', 'scoringpolicy', 'power', ...patch]), /Forbidden/);
    await k.ok(['patch', 'scoringpolicy', 'power', '--subresource', 'status', ...patch]);
    await k.apply(aPod('batch'));
    const text = await until(
      () => explain(troupe.kubeconfig, namespace, 'batch'),
      (shown) => shown.includes('ScoringPolicy/power×2'),
    );
    t.regex(text, /^Scoring: +power, other \(expired, counts as 0\)$/m);
    await k.apply(aDeployment('batch', { replicas: 3 }));
    const { items } = await until(
      () => k.get('pods -l pod-template-hash'),
      ({ items }) => items.filter((pod: any) => pod.spec.nodeName).length === 3,
    );
    t.deepEqual(
      items.map((pod: any) => pod.spec.nodeName),
      ['node-3', 'node-3', 'node-3'],
    );
  },
);

check(
  "only an administrator sets weights, and a pod's explanation shows its share",
  async (t, { k, namespace, troupe }) => {
    const spec = { fairShares: { weights: { [namespace]: 3 } } };
    await k.apply(
      { apiVersion, kind: 'QueuePolicy', metadata: { name: 'default' }, spec },
      binding('RoleBinding', 'cluster-admin', 'tenant'),
      aPod('web', { container: { resources: { requests: { cpu: '1' } } } }),
    );
    t.regex(await k.fails('patch queuepolicy default --as tenant --type merge -p {}'), /Forbidden/);
    await until(
      () => explain(troupe.kubeconfig, namespace, 'web'),
      (shown) => /^Fair share: +namespace \S+: [\d.]+% of the cluster's cpu, weight 3, /m.test(shown),
    );
    await until(
      () => k.get('queuepolicy default'),
      ({ status }) => status?.observedGeneration === 1,
    );
  },
);
