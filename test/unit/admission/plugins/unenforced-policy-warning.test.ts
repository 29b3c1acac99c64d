import test from 'ava';
import { policyAnnotation } from '../../../../networking/policies/enforcement.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

test('creating a NetworkPolicy warns about nodes that do not enforce it, but other writes do not', async (t) => {
  const api = await ApiStage.start(t);
  const path = '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies';
  const policy = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'deny-all' },
    spec: { podSelector: {}, policyTypes: ['Ingress'] },
  };
  for (const [name, isEnforced] of [
    ['a', true],
    ['b', false],
  ] as const) {
    const metadata = { name, annotations: policyAnnotation(isEnforced) };
    t.is((await api.request('POST', '/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata })).status, 201);
  }
  const made = await api.request('POST', path, policy);
  t.deepEqual(
    [made.status, made.headers['warning']],
    [201, ['299 - "network policies are not enforced on node b (docs/guides/services.md#network-policies)"']],
  );
  const changed = await api.request('PUT', `${path}/deny-all`, policy);
  t.deepEqual([changed.status, changed.headers['warning']], [200, undefined]);
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'c' } };
  t.is((await api.request('POST', '/api/v1/namespaces/default/configmaps', configMap)).headers['warning'], undefined);
});
