import test from 'ava';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { checkOwnMetadata } from '../../../schemas/own-metadata.js';
import { aDeployment } from '../../harness/a-workload.js';
import { ApiStage } from '../../harness/api-stage.js';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
const objectWith = (metadata: object) => ({ metadata }) as KubeObject;
const annotations = { 'troupe.dev/offline-api': 'no' };

test('a mistyped value in a pod template is refused at creation and in an update', async (t) => {
  const api = await ApiStage.start(t, { controllers: [] });
  const mistyped = JSON.parse(JSON.stringify(aDeployment('web')));
  mistyped.spec.template.metadata.annotations = annotations;
  const message = /spec\.template\.metadata\.annotations\[troupe\.dev\/offline-api\]: Invalid value/;
  await t.throwsAsync(api.ok('POST', DEPLOYMENTS, mistyped), { message });
  await api.ok('POST', DEPLOYMENTS, aDeployment('web'));
  await t.throwsAsync(api.ok('PUT', `${DEPLOYMENTS}/web`, mistyped), { message });
});

test('a stored value may stay, and the pods of its template are still created', (t) => {
  const changed = objectWith({ annotations: { ...annotations, note: 'new' } });
  t.deepEqual(checkOwnMetadata(changed, objectWith({ annotations })), { errors: [], warnings: [] });
  t.deepEqual(checkOwnMetadata(objectWith({ annotations, ownerReferences: [{ controller: true }] })), {
    errors: [],
    warnings: ['metadata.annotations[troupe.dev/offline-api]: must be "true" or "false"'],
  });
});

test('a misspelt or misplaced key gets a warning, and the keys that Troupe writes do not', (t) => {
  const labels = { 'troupe.dev/sites': 'a', 'troupe.dev/hub-only': 'true', 'troupe.dev/addon': 'keda' };
  t.deepEqual(checkOwnMetadata(objectWith({ labels })).warnings, [
    'metadata.labels[troupe.dev/sites]: has no effect; did you mean troupe.dev/site?',
    'metadata.labels[troupe.dev/hub-only]: has no effect here; it belongs in annotations',
  ]);
});
