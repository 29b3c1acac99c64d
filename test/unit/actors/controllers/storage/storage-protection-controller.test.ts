import test from 'ava';
import {
  AttributesClassProtectionController,
  ClaimProtectionController,
  VolumeProtectionController,
} from '../../../../../actors/controllers/storage/storage-protection-controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const CLAIMS = 'persistentvolumeclaims';
const VOLUMES = 'persistentvolumes';
const deletionTimestamp = '2026-01-01T00:00:00Z';

const aPod = (name: string, nodeName?: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default' },
  spec: { containers: [], nodeName, volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
});

test('a deleted PVC is kept only while a scheduled pod uses it', async (t) => {
  const [stage, controller] = [new Stage(), new ClaimProtectionController()];
  await stage.start(controller);
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data', namespace: 'default' } };
  stage.store.put(CLAIMS, claim);
  stage.store.put('pods', aPod('runs', 'n1'));
  stage.store.put('pods', aPod('waits'));
  await stage.run(controller);
  const { metadata } = stage.get(CLAIMS, 'default', 'data');
  t.deepEqual(metadata.finalizers, ['kubernetes.io/pvc-protection']);
  stage.store.put(CLAIMS, { ...claim, metadata: { ...metadata, deletionTimestamp } });
  await stage.run(controller);
  t.is(stage.list(CLAIMS).length, 1);
  stage.store.remove('pods', 'default/runs');
  await stage.run(controller);
  t.deepEqual(stage.list(CLAIMS), []);
});

test('a stopped pod that waits for the deletion of its ephemeral PVC does not block that deletion', async (t) => {
  const [stage, controller] = [new Stage(), new ClaimProtectionController()];
  await stage.start(controller);
  const finalizers = ['kubernetes.io/pvc-protection'];
  const metadata = { name: 'p-data', namespace: 'default', finalizers, deletionTimestamp };
  stage.store.put(CLAIMS, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata });
  const { metadata: named, spec, ...rest } = aPod('p', 'n1');
  const waiting = (deletionGracePeriodSeconds: number) => ({
    ...rest,
    metadata: { ...named, finalizers: ['foregroundDeletion'], deletionTimestamp, deletionGracePeriodSeconds },
    spec: { ...spec, volumes: [{ name: 'data', ephemeral: {} }] },
  });
  stage.store.put('pods', waiting(30));
  await stage.run(controller);
  t.is(stage.list(CLAIMS).length, 1, 'its containers may still run');
  stage.store.put('pods', waiting(0));
  await stage.run(controller);
  t.deepEqual(stage.list(CLAIMS), []);
});

test('a deleted PersistentVolume is kept while it is bound', async (t) => {
  const [stage, controller] = [new Stage(), new VolumeProtectionController()];
  await stage.start(controller);
  const finalizers = ['kubernetes.io/pv-protection', 'example.com/other'];
  const volume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'v1', finalizers, deletionTimestamp },
  };
  stage.store.put(VOLUMES, { ...volume, status: { phase: 'Bound' } });
  await stage.run(controller);
  t.deepEqual(stage.get(VOLUMES, undefined, 'v1').metadata.finalizers, finalizers);
  stage.store.put(VOLUMES, { ...volume, status: { phase: 'Released' } });
  await stage.run(controller);
  t.deepEqual(stage.get(VOLUMES, undefined, 'v1').metadata.finalizers, ['example.com/other']);
});

test('a deleted VolumeAttributesClass is kept while a claim or a volume names it', async (t) => {
  const [stage, controller] = [new Stage(), new AttributesClassProtectionController()];
  const type = 'volumeattributesclasses.storage.k8s.io';
  await stage.start(controller);
  const status = { currentVolumeAttributesClassName: 'fast' };
  const metadata = { name: 'data', namespace: 'default' };
  stage.store.put(CLAIMS, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, status });
  const spec = { volumeAttributesClassName: 'fast' };
  stage.store.put(VOLUMES, { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'v1' }, spec });
  const deleted = { name: 'fast', finalizers: ['kubernetes.io/vac-protection'], deletionTimestamp };
  stage.store.put(type, { apiVersion: 'storage.k8s.io/v1', kind: 'VolumeAttributesClass', metadata: deleted });
  stage.store.remove(VOLUMES, 'v1');
  await stage.run(controller);
  t.is(stage.list(type).length, 1);
  stage.store.remove(CLAIMS, 'default/data');
  await stage.run(controller);
  t.deepEqual(stage.list(type), []);
});
