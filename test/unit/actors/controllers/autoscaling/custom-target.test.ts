import test from 'ava';
import { ApiStage } from '../../../../harness/stage/api-stage.js';

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const SHOPS = '/apis/example.com/v1/namespaces/default/shops';
const AUTOSCALERS = '/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers';

test('a custom resource is scaled through the specReplicasPath of its CRD', async (t) => {
  const api = await ApiStage.start(t, {
    controllers: ['customresourcedefinition-names-controller', 'horizontal-pod-autoscaler'],
  });
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const scale = { specReplicasPath: '.spec.tills', statusReplicasPath: '.status.tills' };
  const versions = [{ name: 'v1', served: true, storage: true, schema, subresources: { scale } }];
  const names = { plural: 'shops', kind: 'Shop' };
  await api.ok('POST', DEFINITIONS, {
    metadata: { name: 'shops.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names, versions },
  });
  await api.until(async () => (await api.request('GET', SHOPS)).status === 200);
  await api.ok('POST', SHOPS, { metadata: { name: 'corner' }, spec: { tills: 1 } });
  const scaleTargetRef = { apiVersion: 'example.com/v1', kind: 'Shop', name: 'corner' };
  const spec = { scaleTargetRef, minReplicas: 3, maxReplicas: 5 };
  await api.ok('POST', AUTOSCALERS, { metadata: { name: 'corner' }, spec });
  await api.until(async () => (await api.ok('GET', `${SHOPS}/corner`)).spec.tills !== 1);
  t.is((await api.ok('GET', `${SHOPS}/corner`)).spec.tills, 3);
});
