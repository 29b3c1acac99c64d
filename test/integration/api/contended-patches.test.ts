import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';

const check = await onCluster();

check('40 concurrent patches of one object all take effect', async (t, { k, troupe, namespace }) => {
  const api = rawApi(troupe.kubeconfig);
  await k.ok('create configmap shared');
  const path = `/api/v1/namespaces/${namespace}/configmaps/shared`;
  const type = 'application/merge-patch+json';
  const patch = (_: unknown, index: number) =>
    api('PATCH', path, JSON.stringify({ data: { [`key-${index}`]: 'set' } }), { type });
  const responses = await Promise.all(Array.from({ length: 40 }, patch));
  t.deepEqual([...new Set(responses.map(({ status }) => status))], [200]);
  t.is(Object.keys((await k.get('configmap shared')).data).length, 40);
});
