/** Takes and restores a snapshot and clones a claim, with external-snapshotter's CRDs, controller and sidecar. */
import { until } from '../../../harness/deadlines.js';
import { KUBERNETES_DRIVER } from '../../../harness/servers/csi/kubernetes-driver.js';
import { startTroupe } from '../../../harness/cluster/troupe-process.js';
import { check, claim, isGone, startDriver, user } from './driver-pods.js';

const GROUP = 'snapshot.storage.k8s.io';
const DEADLINE_MS = 120_000;

const snapshotClass = {
  apiVersion: `${GROUP}/v1`,
  kind: 'VolumeSnapshotClass',
  metadata: { name: 'mock', annotations: { 'snapshot.storage.kubernetes.io/is-default-class': 'true' } },
  driver: KUBERNETES_DRIVER,
  deletionPolicy: 'Delete',
};

const immediateClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'immediate' },
  provisioner: KUBERNETES_DRIVER,
};

const snapshotOf = (name: string, persistentVolumeClaimName: string) => ({
  apiVersion: `${GROUP}/v1`,
  kind: 'VolumeSnapshot',
  metadata: { name },
  spec: { source: { persistentVolumeClaimName } },
});

check('a restored snapshot and a clone have the files of their source, and outlive it', async (t) => {
  const troupe = await startTroupe(t, { runtime: 'docker' });
  const k = troupe.kubectl;
  await startDriver(t, troupe, 'snapshots');
  const ready = (pod: string) => k.ok(`wait --for=condition=Ready pod/${pod} --timeout=180s`);
  const write = (pod: string, text: string) => k.ok(['exec', pod, '--', 'sh', '-c', `echo ${text} > /disk/file`]);
  const read = (pod: string) => k.ok(`exec ${pod} -- cat /disk/file`);
  const reported = (name: string, text: string) =>
    until(
      () => k.ok(`get events --field-selector involvedObject.name=${name}`),
      (all) => all.includes(text),
      DEADLINE_MS,
    );
  const fromSnapshot = { apiGroup: GROUP, kind: 'VolumeSnapshot', name: 'monday' };
  const fromClaim = { kind: 'PersistentVolumeClaim', name: 'source' };

  // The claim that restores the snapshot comes first, as in a directory of manifests.
  await k.apply(snapshotClass, immediateClass, claim('source'), user('source'));
  await k.apply(claim('restored', { dataSourceRef: fromSnapshot }), user('restored'));
  await ready('source');
  await write('source', 'monday');
  await reported('restored', 'ProvisioningFailed');
  await k.apply(snapshotOf('monday', 'source'));
  await k.ok('wait --for=jsonpath={.status.readyToUse}=true volumesnapshot/monday --timeout=120s');
  t.regex(await k.ok('get vs monday'), /monday +true +source .*mock +snapcontent-/);
  await write('source', 'tuesday');
  await troupe.crash();
  await k.apply(claim('clone', { dataSource: fromClaim }), user('clone'));
  await Promise.all([ready('restored'), ready('clone')]);
  t.deepEqual([await read('restored'), await read('clone')], ['monday\n', 'tuesday\n']);

  await k.apply(claim('block', { dataSource: fromSnapshot, volumeMode: 'Block', storageClassName: 'immediate' }));
  await reported('block', 'modifies the mode');
  await k.ok('delete pvc/block --timeout=120s');
  const change = JSON.stringify({ spec: snapshotOf('monday', 'clone').spec });
  t.regex((await k.run(['patch', 'vs', 'monday', '--type=merge', '-p', change])).stderr, /is immutable/);

  // A snapshot waits for its claim's volume, and a namespace can be deleted with both in it.
  const other = k.in('other');
  await k.ok('create namespace other');
  await other.apply(snapshotOf('early', 'late'), claim('late', { storageClassName: 'immediate' }));
  await other.ok('wait --for=jsonpath={.status.readyToUse}=true volumesnapshot/early --timeout=120s');
  await k.ok('delete namespace other --timeout=180s');

  await k.apply(claim('directory', { storageClassName: 'standard', dataSource: fromSnapshot }), user('directory'));
  await reported('directory', 'use the StorageClass of a CSI driver');
  t.is(await k.ok('get pvc directory -o jsonpath={.status.phase}'), 'Pending');
  await k.ok('delete pod/directory pvc/directory --timeout=120s');

  // The finalizers that protected the source while it was copied must all be gone.
  await k.ok('delete pod/source pvc/source volumesnapshot/monday --timeout=180s');
  await isGone(k, 'volumesnapshotcontents');
  await write('clone', 'wednesday');
  t.deepEqual([await read('restored'), await read('clone')], ['monday\n', 'wednesday\n']);
  await k.ok('delete pod/restored pod/clone pvc/restored pvc/clone --timeout=180s');
  await isGone(k, 'pv');
});
