import test from 'ava';
import { replaceReplicas } from '../../../../fleet/maintenance/evict-pods.js';
import { stubClient } from '../../../harness/stage/stub-client.js';

test("of a removed node's pods, only those of ReplicaSets are deleted at once", async (t) => {
  const items = ['ReplicaSet', 'StatefulSet', 'Job', undefined].map((kind) => ({
    metadata: { namespace: 'shop', name: String(kind), ownerReferences: kind && [{ kind, controller: true }] },
    spec: {},
  }));
  const requests: string[] = [];
  const client = stubClient((method, where) => (method === 'GET' ? { items } : requests.push(`${method} ${where}`)));
  await replaceReplicas(['m2'], client);
  t.deepEqual(requests, ['DELETE /api/v1/namespaces/shop/pods/ReplicaSet']);
});
