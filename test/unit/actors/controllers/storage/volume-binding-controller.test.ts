import test from 'ava';
import { VolumeBindingController } from '../../../../../actors/controllers/storage/volume-binding-controller.js';
import { claimsView, classesView, volumesView } from '../../../../../actors/controllers/storage/volume-views.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const [VOLUMES, CLAIMS, CLASSES] = [
  'persistentvolumes',
  'persistentvolumeclaims',
  'storageclasses.storage.k8s.io',
] as const;
const BY_CONTROLLER = { 'pv.kubernetes.io/bound-by-controller': 'yes' };
const COMPLETED = { 'pv.kubernetes.io/bind-completed': 'yes' };
const MADE = { 'pv.kubernetes.io/provisioned-by': 'csi.example' };

const aVolume = (name: string, storage: string, spec: any = {}, metadata: any = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name, ...metadata },
  spec: {
    capacity: { storage },
    accessModes: ['ReadWriteOnce'],
    volumeMode: 'Filesystem',
    persistentVolumeReclaimPolicy: 'Retain',
    ...spec,
  },
  status: { phase: 'Pending' },
});

const aClaim = (name: string, spec: any = {}, metadata: any = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name, namespace: 'default', ...metadata },
  spec: {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '5Gi' } },
    volumeMode: 'Filesystem',
    storageClassName: '',
    ...spec,
  },
  status: { phase: 'Pending' },
});

const aClass = (name: string, more: any = {}, metadata: any = {}) => ({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name, ...metadata },
  provisioner: 'csi.example',
  volumeBindingMode: 'Immediate',
  ...more,
});

const refTo = (name: string, uid = `uid-${name}`) => ({
  kind: 'PersistentVolumeClaim',
  apiVersion: 'v1',
  namespace: 'default',
  name,
  uid,
});

const start = async () => {
  const stage = new Stage();
  const controller = new VolumeBindingController();
  await stage.start(controller);
  const run = async () => {
    await stage.run(controller);
    if (stage.errors.length > 0) throw stage.errors[0];
  };
  const volume = (name: string) => stage.get(VOLUMES, undefined, name);
  const claim = (name: string) => stage.get(CLAIMS, 'default', name);
  return { stage, controller, run, volume, claim };
};

test('a claim and the smallest volume that is large enough are bound to each other', async (t) => {
  const { stage, run, volume, claim } = await start();
  stage.store.put(VOLUMES, aVolume('huge', '50Gi'));
  stage.store.put(VOLUMES, aVolume('right', '10Gi'));
  stage.store.put(VOLUMES, aVolume('small', '1Gi'));
  await run();
  t.deepEqual(volume('right').status, { phase: 'Available' });

  stage.store.put(CLAIMS, aClaim('data'));
  stage.client.calls.length = 0;
  await run();
  t.deepEqual(stage.client.calls, [
    `update ${VOLUMES} right`,
    `status ${VOLUMES} right`,
    `update ${CLAIMS} default/data`,
    `status ${CLAIMS} default/data`,
  ]);
  t.deepEqual(volume('right').spec.claimRef, refTo('data'));
  t.deepEqual(volume('right').metadata.annotations, BY_CONTROLLER);
  t.deepEqual(volume('right').status, { phase: 'Bound' });
  t.is(claim('data').spec.volumeName, 'right');
  t.deepEqual(claim('data').metadata.annotations, { ...COMPLETED, ...BY_CONTROLLER });
  t.deepEqual(claim('data').status, {
    phase: 'Bound',
    accessModes: ['ReadWriteOnce'],
    capacity: { storage: '10Gi' },
  });
  t.deepEqual([volume('huge').status.phase, volume('small').status.phase], ['Available', 'Available']);
});

test('a claim stays pending until a volume matches its class, volume mode, access modes and selector', async (t) => {
  const { stage, run, claim } = await start();
  const wanted = { storageClassName: 'hand', selector: { matchLabels: { disk: 'fast' } } };
  const labels = { disk: 'fast' };
  const right = { storageClassName: 'hand' };
  stage.store.put(CLASSES, aClass('hand', { provisioner: 'kubernetes.io/no-provisioner' }));
  stage.store.put(VOLUMES, aVolume('other-class', '5Gi', {}, { labels }));
  stage.store.put(VOLUMES, aVolume('other-mode', '5Gi', { ...right, volumeMode: 'Block' }, { labels }));
  stage.store.put(VOLUMES, aVolume('read-only', '5Gi', { ...right, accessModes: ['ReadOnlyMany'] }, { labels }));
  stage.store.put(VOLUMES, aVolume('other-labels', '5Gi', right));
  stage.store.put(VOLUMES, aVolume('going', '5Gi', right, { labels, deletionTimestamp: '2026-01-01T00:00:00Z' }));
  stage.store.put(CLAIMS, aClaim('data', wanted));
  await run();
  t.is(claim('data').status.phase, 'Pending');
  t.deepEqual(
    new Set(stage.messages),
    new Set(['ProvisioningFailed: no volume plugin matched name: kubernetes.io/no-provisioner']),
  );

  stage.store.put(VOLUMES, aVolume('right', '5Gi', right, { labels }));
  await run();
  t.is(claim('data').spec.volumeName, 'right');
});

test('a pre-bound volume goes only to its claim, even if a smaller volume is available', async (t) => {
  const { stage, run, volume, claim } = await start();
  const { uid: _, ...byName } = refTo('data');
  stage.store.put(VOLUMES, aVolume('kept', '100Gi', { claimRef: byName }));
  stage.store.put(CLAIMS, aClaim('greedy', { resources: { requests: { storage: '60Gi' } } }));
  await run();
  t.is(volume('kept').status.phase, 'Available');
  t.is(claim('greedy').spec.volumeName, undefined);
  t.true(
    stage.messages.includes(
      'FailedBinding: no persistent volumes available for this claim and no storage class is set',
    ),
  );

  stage.store.put(VOLUMES, aVolume('free', '5Gi'));
  stage.store.put(CLAIMS, aClaim('data'));
  await run();
  t.is(claim('data').spec.volumeName, 'kept');
  t.deepEqual(volume('kept').spec.claimRef, refTo('data'));
  t.is(volume('kept').metadata.annotations, undefined);
});

test('a claim with a volumeName is bound to that volume if it is suitable and available', async (t) => {
  const { stage, run, claim } = await start();
  stage.store.put(CLAIMS, aClaim('data', { volumeName: 'mine' }));
  stage.store.put(CLAIMS, aClaim('late', { volumeName: 'mine' }));
  stage.store.put(CLAIMS, aClaim('large', { volumeName: 'small' }));
  await run();
  t.is(claim('data').status.phase, 'Pending');

  stage.store.put(VOLUMES, aVolume('small', '1Gi'));
  stage.store.put(VOLUMES, aVolume('mine', '5Gi'));
  await run();
  t.is(claim('data').status.phase, 'Bound');
  t.deepEqual(claim('data').metadata.annotations, COMPLETED);
  t.deepEqual([claim('late').status.phase, claim('large').status.phase], ['Pending', 'Pending']);
  t.true(stage.messages.includes('FailedBinding: volume "mine" already bound to a different claim.'));
  t.true(stage.messages.includes('VolumeMismatch: Cannot bind to requested volume "small": requested PV is too small'));
});

test('if no volume matches, the claim is handed to the provisioner of its class and bound to the result', async (t) => {
  const { stage, run, volume, claim } = await start();
  stage.store.put(CLAIMS, aClaim('data', { storageClassName: 'fast' }));
  await run();
  t.true(stage.messages.includes('ProvisioningFailed: storageclass.storage.k8s.io "fast" not found'));

  stage.store.put(CLASSES, aClass('fast'));
  await run();
  t.deepEqual(claim('data').metadata.annotations, {
    'volume.kubernetes.io/storage-provisioner': 'csi.example',
    'volume.beta.kubernetes.io/storage-provisioner': 'csi.example',
  });
  t.regex(stage.messages.at(-1)!, /^ExternalProvisioning: Waiting for .* external provisioner 'csi\.example' or/);

  const made = { storageClassName: 'fast', claimRef: refTo('data') };
  stage.store.put(VOLUMES, aVolume('pvc-1', '5Gi', made, { annotations: MADE }));
  await run();
  t.deepEqual([claim('data').status.phase, volume('pvc-1').status.phase], ['Bound', 'Bound']);
  t.deepEqual(volume('pvc-1').metadata.annotations, MADE);
});

test('a WaitForFirstConsumer claim waits until the scheduler has selected a volume or a node', async (t) => {
  const { stage, run, volume, claim } = await start();
  stage.store.put(CLASSES, aClass('local', { volumeBindingMode: 'WaitForFirstConsumer' }));
  stage.store.put(VOLUMES, aVolume('disk', '5Gi', { storageClassName: 'local' }));
  for (const name of ['data', 'more']) stage.store.put(CLAIMS, aClaim(name, { storageClassName: 'local' }));
  await run();
  t.deepEqual(claim('data').metadata.annotations, undefined);
  t.deepEqual(
    new Set(stage.messages),
    new Set(['WaitForFirstConsumer: waiting for first consumer to be created before binding']),
  );

  const disk = volume('disk');
  stage.store.put(VOLUMES, { ...disk, spec: { ...disk.spec, claimRef: refTo('data') } });
  const annotations = { 'volume.kubernetes.io/selected-node': 'n1' };
  stage.store.put(CLAIMS, aClaim('more', { storageClassName: 'local' }, { annotations }));
  await run();
  t.is(claim('data').spec.volumeName, 'disk');
  t.is(claim('more').spec.volumeName, undefined);
  t.is(claim('more').metadata.annotations['volume.kubernetes.io/storage-provisioner'], 'csi.example');
});

test('the binding mode of a StorageClass that is missing from the cache is read from the store', async (t) => {
  const { stage, run, claim } = await start();
  stage.store.put(CLASSES, aClass('local', { volumeBindingMode: 'WaitForFirstConsumer' }));
  stage.store.put(VOLUMES, aVolume('disk', '5Gi', { storageClassName: 'local' }));
  await run();
  (await stage.views.of(classesView)).get = () => undefined;
  stage.store.put(CLAIMS, aClaim('data', { storageClassName: 'local' }));
  await run();
  t.is(claim('data').spec.volumeName, undefined);
});

test('a claim without a class gets the newest default class retroactively, but class "" is kept', async (t) => {
  const { stage, run, claim } = await start();
  stage.store.put(CLAIMS, aClaim('data', { storageClassName: undefined }));
  stage.store.put(CLAIMS, aClaim('bare'));
  await run();
  t.is(claim('data').spec.storageClassName, undefined);

  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  const creationTimestamp = '2026-02-01T00:00:00Z';
  stage.store.put(CLASSES, aClass('old', {}, { annotations }));
  stage.store.put(CLASSES, aClass('new', {}, { annotations, creationTimestamp }));
  stage.store.put(CLASSES, aClass('unmarked', {}, { creationTimestamp }));
  await run();
  t.deepEqual([claim('data').spec.storageClassName, claim('bare').spec.storageClassName], ['new', '']);
});

test('a claim whose volume is deleted becomes Lost and loses its capacity', async (t) => {
  const { stage, run, claim } = await start();
  stage.store.put(VOLUMES, aVolume('disk', '5Gi'));
  stage.store.put(CLAIMS, aClaim('data'));
  await run();
  stage.store.remove(VOLUMES, 'disk');
  await run();
  t.deepEqual(claim('data').status, { phase: 'Lost' });
  t.deepEqual(stage.messages.slice(-1), [
    'ClaimLost: Bound claim has lost its PersistentVolume. Data on the volume is lost!',
  ]);
});

test('a volume whose claim is deleted becomes Released, and does not bind to a new claim of that name', async (t) => {
  const { stage, run, volume, claim } = await start();
  stage.store.put(VOLUMES, aVolume('disk', '5Gi'));
  stage.store.put(CLAIMS, aClaim('data'));
  await run();
  stage.store.remove(CLAIMS, 'default/data');
  stage.store.put(CLAIMS, aClaim('data', {}, { uid: 'another' }));
  await run();
  t.is(volume('disk').status.phase, 'Released');
  t.deepEqual(volume('disk').spec.claimRef, refTo('data'));
  t.is(claim('data').status.phase, 'Pending');

  // An administrator has checked the data and makes the volume available again.
  const { claimRef: _, ...spec } = volume('disk').spec;
  stage.store.put(VOLUMES, { ...volume('disk'), spec });
  await run();
  t.is(claim('data').status.phase, 'Bound');
  t.deepEqual(volume('disk').spec.claimRef, refTo('data', 'another'));
});

test('a restored volume whose claim is missing becomes Released and is not bound to another claim', async (t) => {
  const { stage, run, volume } = await start();
  stage.store.put(VOLUMES, aVolume('disk', '5Gi', { claimRef: refTo('data') }, { annotations: BY_CONTROLLER }));
  stage.store.put(CLAIMS, aClaim('other'));
  await run();
  t.is(volume('disk').status.phase, 'Released');
  t.deepEqual(volume('disk').spec.claimRef, refTo('data'));
});

test('a volume whose claim was deleted before binding completed becomes Available again', async (t) => {
  const { stage, run, volume } = await start();
  stage.store.put(VOLUMES, {
    ...aVolume('disk', '5Gi', { claimRef: refTo('data') }, { annotations: BY_CONTROLLER }),
    status: { phase: 'Available' },
  });
  await run();
  t.is(volume('disk').spec.claimRef, undefined);
  t.deepEqual(volume('disk').metadata.annotations, {});
  t.is(volume('disk').status.phase, 'Available');
});

test('a volume or claim that is only missing from the cache is not treated as deleted', async (t) => {
  const { stage, run, volume, claim } = await start();
  stage.store.put(VOLUMES, aVolume('disk', '5Gi'));
  stage.store.put(CLAIMS, aClaim('data'));
  await run();
  for (const spec of [volumesView, claimsView]) {
    const view = await stage.views.of(spec);
    const get = view.get.bind(view);
    view.get = () => undefined;
    for (const key of ['disk', 'default/data']) stage.queue.add(key);
    await run();
    view.get = get;
    t.deepEqual([volume('disk').status.phase, claim('data').status.phase], ['Bound', 'Bound'], spec.type);
  }
});

test('if its claim is bound elsewhere, a provisioned volume is Released and any other becomes Available', async (t) => {
  const { stage, run, volume } = await start();
  stage.store.put(VOLUMES, aVolume('disk', '5Gi'));
  stage.store.put(CLAIMS, aClaim('data'));
  await run();
  const claimRef = refTo('data');
  const policy = { persistentVolumeReclaimPolicy: 'Delete' };
  stage.store.put(VOLUMES, aVolume('made', '5Gi', { ...policy, claimRef }, { annotations: MADE }));
  stage.store.put(VOLUMES, aVolume('chosen', '5Gi', { claimRef }, { annotations: BY_CONTROLLER }));
  stage.store.put(VOLUMES, aVolume('kept', '5Gi', { claimRef }));
  await run();
  t.is(volume('made').status.phase, 'Released');
  t.is(volume('chosen').spec.claimRef, undefined);
  const { uid: _, ...byName } = claimRef;
  t.deepEqual(volume('kept').spec.claimRef, byName);
  t.deepEqual([volume('chosen').status.phase, volume('kept').status.phase], ['Available', 'Available']);
});

test('a binding that is interrupted after any step is completed by the next reconcile', async (t) => {
  for (let steps = 0; steps < 4; steps++) {
    const { stage, controller, run, volume, claim } = await start();
    stage.store.put(VOLUMES, aVolume('disk', '5Gi'));
    stage.store.put(VOLUMES, aVolume('same', '5Gi'));
    await run();
    stage.store.put(CLAIMS, aClaim('data'));
    let left = steps;
    stage.client.refuse = () => {
      if (left-- <= 0) throw new Error('died');
    };
    await stage.run(controller);
    t.true(stage.errors.length > 0);
    stage.errors.length = 0;
    stage.client.refuse = () => {};
    stage.queue.add('default/data');
    await run();
    t.is(claim('data').status.phase, 'Bound');
    t.is(claim('data').spec.volumeName, 'disk');
    t.deepEqual([volume('disk').status.phase, volume('same').status.phase], ['Bound', 'Available'], `${steps}`);
  }
});

test('claims that are reconciled concurrently each get a different volume', async (t) => {
  const { stage, controller, run } = await start();
  for (const name of ['a', 'b', 'c']) stage.store.put(VOLUMES, aVolume(name, '5Gi'));
  await run();
  for (const name of ['x', 'y', 'z']) stage.store.put(CLAIMS, aClaim(name));
  const keys = ['default/x', 'default/y', 'default/z'];
  await Promise.all(keys.map((key) => controller.reconcile(key, stage.client as never)));
  t.deepEqual(
    stage.list(CLAIMS).map(({ spec }) => spec.volumeName),
    ['a', 'b', 'c'],
  );
});
