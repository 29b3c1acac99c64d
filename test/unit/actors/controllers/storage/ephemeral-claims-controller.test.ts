import test from 'ava';
import { EphemeralClaimsController } from '../../../../../actors/controllers/storage/ephemeral-claims-controller.js';
import { ForbiddenError } from '../../../../../schemas/errors.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const CLAIMS = 'persistentvolumeclaims';
const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const scratch = {
  name: 'scratch',
  ephemeral: { volumeClaimTemplate: { metadata: { labels: { app: 'web' } }, spec } },
};

const aPod = (name: string, metadata: any = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', ...metadata },
  spec: { containers: [], volumes: [{ name: 'tmp', emptyDir: {} }, scratch] },
});

const start = async () => {
  const stage = new Stage();
  const controller = new EphemeralClaimsController();
  await stage.start(controller);
  return { stage, run: () => stage.run(controller) };
};

test('a pod gets a PVC for each ephemeral volume, which is recreated if deleted', async (t) => {
  const { stage, run } = await start();
  stage.store.put('pods', aPod('web'));
  await run();
  const { metadata, ...claim } = stage.get(CLAIMS, 'default', 'web-scratch');
  t.is(stage.list(CLAIMS).length, 1);
  t.deepEqual(claim, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', spec });
  t.deepEqual(metadata.labels, { app: 'web' });
  const owner = { apiVersion: 'v1', kind: 'Pod', name: 'web', uid: 'uid-web' };
  t.deepEqual(metadata.ownerReferences, [{ ...owner, controller: true, blockOwnerDeletion: true }]);

  stage.store.remove(CLAIMS, 'default/web-scratch');
  await run();
  t.is(stage.list(CLAIMS).length, 1);
  t.deepEqual(stage.messages, []);
});

test('a pod that is being deleted gets no claims', async (t) => {
  const { stage, run } = await start();
  stage.store.put('pods', aPod('web', { deletionTimestamp: '2026-01-01T00:00:00Z' }));
  await run();
  t.deepEqual(stage.list(CLAIMS), []);
});

test('an unowned PVC with the same name is left alone, and the pod reports FailedBinding', async (t) => {
  const { stage, run } = await start();
  const other = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'web-scratch', namespace: 'default' },
  };
  stage.store.put(CLAIMS, other);
  stage.store.put('pods', aPod('web'));
  await run();
  t.is(stage.get(CLAIMS, 'default', 'web-scratch').metadata.ownerReferences, undefined);
  const why = 'PVC default/web-scratch was not created for pod default/web (pod is not owner)';
  t.deepEqual(stage.messages, [`FailedBinding: ephemeral volume scratch: ${why}`]);

  stage.store.remove(CLAIMS, 'default/web-scratch');
  await run();
  t.is(stage.get(CLAIMS, 'default', 'web-scratch').metadata.ownerReferences[0].uid, 'uid-web');
});

test('a rejected PVC emits an event on the pod and is retried', async (t) => {
  const { stage, run } = await start();
  stage.client.refuse = () => {
    throw new ForbiddenError({ group: '', resource: CLAIMS, name: 'web-scratch' }, 'exceeded quota');
  };
  stage.store.put('pods', aPod('web'));
  await run();
  t.is(stage.errors.length, 1);
  t.regex(stage.messages[0]!, /^FailedBinding: ephemeral volume scratch: create PVC web-scratch: .*exceeded quota$/);
});
