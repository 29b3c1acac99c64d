/** Server-side apply with the real kubectl, and the resulting field ownership. */
import { aConfigMap, aDeployment } from '../../harness/fixtures/a-workload.js';
import type { KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';

const check = await onCluster({ nodes: 2 });

interface Entry {
  manager: string;
  operation: string;
  subresource?: string;
}

async function managersOf(k: KubectlSession, name: string): Promise<string[]> {
  const { metadata } = JSON.parse(await k.ok(`get ${name} -o json --show-managed-fields`));
  const names = (metadata.managedFields as Entry[]).map(
    ({ manager, operation, subresource }) => `${manager} ${operation}${subresource ? ` ${subresource}` : ''}`,
  );
  return names.sort();
}

const applied = (k: KubectlSession, object: object, more = '') =>
  k.ok(`apply --server-side -f - ${more}`.trim(), { input: JSON.stringify(object) });
const refused = (k: KubectlSession, object: object, more = '') =>
  k.fails(`apply --server-side -f - ${more}`.trim(), { input: JSON.stringify(object) });

check(
  "apply --server-side creates, updates, removes fields no longer applied, and keeps other managers' fields",
  async (t, { k }) => {
    t.is(await applied(k, aConfigMap('ssa', { a: '1', b: '2' })), 'configmap/ssa serverside-applied\n');
    await k.ok('patch cm ssa -p {"data":{"other":"kept"}}');
    const before = (await k.get('cm ssa')).metadata.resourceVersion;
    t.is(await applied(k, aConfigMap('ssa', { a: '1', b: '2' })), 'configmap/ssa serverside-applied\n');
    t.is((await k.get('cm ssa')).metadata.resourceVersion, before, 'a no-op apply keeps the resourceVersion');
    await applied(k, aConfigMap('ssa', { a: '3' }));
    t.deepEqual((await k.get('cm ssa')).data, { a: '3', other: 'kept' });
    t.deepEqual(await managersOf(k, 'cm/ssa'), ['kubectl Apply', 'kubectl-patch Update']);
    await applied(k, aConfigMap('ssa', { a: '4' }), '--dry-run=server');
    t.is((await k.get('cm ssa')).data.a, '3');
  },
);

check("applying a different value to another manager's field is a conflict, unless forced", async (t, { k }) => {
  await applied(k, aDeployment('owned', { replicas: 0 }), '--field-manager=one');
  const other = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'owned', labels: { app: 'x' } },
    spec: { replicas: 1 },
  };
  const said = await refused(k, other, '--field-manager=two');
  t.regex(said, /Apply failed with 2 conflicts: conflicts with "one":\n- \.metadata\.labels\.app\n- \.spec\.replicas/);
  await applied(k, other, '--field-manager=two --force-conflicts');
  t.is((await k.get('deploy owned')).spec.replicas, 1);
  await k.ok('scale deploy owned --replicas=0');
  t.regex(
    await refused(k, other, '--field-manager=two'),
    /conflict with "kubectl" with subresource "scale" using apps\/v1: \.spec\.replicas/,
  );
});

check('server-side apply takes over fields from client-side apply without a conflict', async (t, { k }) => {
  await k.apply(aConfigMap('moved', { a: '1', b: '2' }));
  t.deepEqual(await managersOf(k, 'cm/moved'), ['kubectl-client-side-apply Update']);
  await applied(k, aConfigMap('moved', { a: '2' }));
  t.deepEqual((await k.get('cm moved')).data, { a: '2' });
  t.deepEqual(await managersOf(k, 'cm/moved'), ['kubectl Apply', 'kubectl-last-applied Apply']);
  await k.apply(aConfigMap('moved', { c: '3' }));
  t.deepEqual(
    (await k.get('cm moved')).data,
    { c: '3' },
    'switching back to client-side apply works, because the last applied configuration is kept',
  );
});

check(
  'status is applied separately, and a missing manager or a stale resourceVersion is rejected',
  async (t, place) => {
    const { k, troupe } = place;
    await applied(k, aDeployment('parts', { replicas: 0 }));
    const api = rawApi(troupe.kubeconfig);
    const path = `/apis/apps/v1/namespaces/${k.namespace}/deployments/parts`;
    const status = { conditions: [{ type: 'Odd', status: 'True' }] };
    const body = (more: object) =>
      JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'parts' }, ...more });
    const type = 'application/apply-patch+yaml';
    const { body: answer } = await api('PATCH', `${path}/status?fieldManager=me`, body({ status }), { type });
    t.true(answer.status.conditions.some((condition: { type: string }) => condition.type === 'Odd'));
    t.true((await managersOf(k, 'deploy/parts')).includes('me Apply status'));
    const nameless = await api('PATCH', path, body({}), { type });
    t.is(nameless.status, 422);
    t.is(
      nameless.body.message,
      'PatchOptions.meta.k8s.io "" is invalid: fieldManager: Required value: is required for apply patch',
    );
    const old = { name: 'parts', resourceVersion: '1' };
    t.is((await api('PATCH', `${path}?fieldManager=me`, body({ metadata: old }), { type })).status, 409);
  },
);

check('managedFields records the writes of users, controllers and nodes, each by name', async (t, { k }) => {
  await k.ok('create deployment seen --image=example.test/app:1');
  await k.ok('rollout status deploy/seen --timeout=60s');
  const managers = await managersOf(k, 'deploy/seen');
  t.deepEqual(managers, ['kube-controller-manager Update status', 'kubectl-create Update']);
  const [pod] = (await k.get('pods -l app=seen')).items;
  t.deepEqual(await managersOf(k, `pod/${pod.metadata.name}`), [
    'kube-controller-manager Update',
    'kubelet Update status',
  ]);
});
