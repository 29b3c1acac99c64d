import test from 'ava';
import { REQUEST_ANNOTATION } from '../../../../schemas/sites/image-pulls.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const PODS = '/api/v1/namespaces/default/pods';
const requesting = (...secrets: string[]) => ({
  [REQUEST_ANNOTATION]: JSON.stringify({ images: [{ image: 'app:2' }], secrets, template: '' }),
});

test("an update of a pod or its status cannot make the node pull with another Secret than the pod's", async (t) => {
  const api = await ApiStage.start(t);
  await api.request('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
  const spec = { containers: [{ name: 'app', image: 'app:1' }], imagePullSecrets: [{ name: 'own' }] };
  await api.request('POST', PODS, { metadata: { name: 'app', annotations: requesting('next') }, spec });
  const annotate = async (annotations: object, subresource = '') => {
    const pod = (await api.request('GET', `${PODS}/app`)).body;
    const changed = { ...pod, metadata: { ...pod.metadata, annotations } };
    return (await api.request('PUT', `${PODS}/app${subresource}`, changed)).status;
  };
  t.is(await annotate(requesting('own', 'other')), 403);
  t.is(await annotate(requesting('other'), '/status'), 403);
  t.is(await annotate({ ...requesting('next'), note: 'the request is unchanged' }), 200);
  t.is(await annotate(requesting('own')), 200);
  t.is(await annotate({}), 200);
});
