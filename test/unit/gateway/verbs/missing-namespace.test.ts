/**
 * Kubernetes looks up the object before admission checks its namespace, so only a write that may create the object
 * reports the missing namespace.
 */
import test from 'ava';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const MAP = '/api/v1/namespaces/nowhere/configmaps/a';
const ROLE = '/apis/rbac.authorization.k8s.io/v1/namespaces/nowhere/roles/a';
const aMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } };

test('in a missing namespace, an update reports the object as not found, and an upsert the namespace', async (t) => {
  const api = await ApiStage.start(t);
  const told = async (method: string, target: string, body: object, type = 'json') => {
    const answer = await api.request(method, target, body, { 'content-type': `application/${type}` });
    return [answer.status, answer.body.message];
  };
  const [noMap, noNamespace] = [
    [404, 'configmaps "a" not found'],
    [404, 'namespaces "nowhere" not found'],
  ];
  t.deepEqual(await told('PUT', MAP, aMap), noMap);
  t.deepEqual(await told('PATCH', MAP, { data: {} }, 'merge-patch+json'), noMap);
  t.deepEqual(await told('PATCH', `${MAP}?fieldManager=anna`, aMap, 'apply-patch+yaml'), noNamespace);
  t.deepEqual(await told('PUT', ROLE, { metadata: { name: 'a' } }), noNamespace);
});

test('an object that has outlived its namespace can still be changed', async (t) => {
  const api = await ApiStage.start(t);
  const home = '/api/v1/namespaces/nowhere';
  await api.ok('POST', '/api/v1/namespaces', { metadata: { name: 'nowhere' } });
  await api.ok('POST', `${home}/configmaps`, aMap);
  await api.ok('DELETE', home);
  await api.ok('PUT', `${home}/finalize`, { ...(await api.ok('GET', home)), spec: { finalizers: [] } });
  t.is((await api.request('GET', home)).status, 404);
  t.deepEqual((await api.ok('PUT', MAP, { ...aMap, data: { a: 'b' } })).data, { a: 'b' });
});
