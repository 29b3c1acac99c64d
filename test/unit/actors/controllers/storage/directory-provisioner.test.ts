import test from 'ava';
import { DefaultClassController } from '../../../../../actors/controllers/storage/default-class-controller.js';
import { DirectoryProvisioner } from '../../../../../actors/controllers/storage/directory-provisioner.js';
import { NodeUnavailableError } from '../../../../../runtime/reconcile/node-directories.js';
import { ServiceUnavailableError } from '../../../../../schemas/errors.js';
import { builtInStorageClass } from '../../../../../schemas/kinds/storage/directory-volumes.js';
import type { VolumeDirectory } from '../../../../../schemas/messages/node-link.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const [VOLUMES, CLAIMS, CLASSES] = [
  'persistentvolumes',
  'persistentvolumeclaims',
  'storageclasses.storage.k8s.io',
] as const;
const SELECTED = 'volume.kubernetes.io/selected-node';
const NOTE = 'volume.troupe.dev/claim';
const PROTECTION = 'kubernetes.io/pv-protection';

const aClaim = (spec: object = {}, annotations: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: {
    name: 'data',
    namespace: 'shop',
    annotations: {
      'volume.kubernetes.io/storage-provisioner': 'troupe.dev/folder',
      [SELECTED]: 'node-1',
      ...annotations,
    },
  },
  spec: {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '5Gi' } },
    volumeMode: 'Filesystem',
    storageClassName: 'standard',
    ...spec,
  },
  status: { phase: 'Pending' },
});

const aNode = (ready: string) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: 'node-1', labels: { 'kubernetes.io/hostname': 'machine-1' } },
  status: { conditions: [{ type: 'Ready', status: ready }] },
});

async function start() {
  const stage = new Stage();
  const asked: string[] = [];
  const machine = { refuse: undefined as Error | undefined };
  const answer = (what: string, node: string, { namespace, claim, volume }: VolumeDirectory) => {
    asked.push(`${what} ${namespace}/${claim} ${volume} on ${node}`);
    if (machine.refuse) throw machine.refuse;
  };
  const controller = new DirectoryProvisioner({
    async create(node, folder) {
      answer('make', node, folder);
      return '/disk/folder';
    },
    async trash(node, folder) {
      answer('trash', node, folder);
    },
    async undelete(node, folder) {
      answer('undelete', node, folder);
      return '/disk/undeleted';
    },
    async remove(node, folder) {
      answer('remove', node, folder);
    },
  });
  stage.store.put(CLASSES, builtInStorageClass(true));
  stage.store.put('nodes', aNode('True'));
  stage.store.put('namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  await stage.start(controller);
  const run = async () => {
    await stage.run(controller);
    if (stage.errors.length > 0) throw stage.errors[0];
    return asked.splice(0);
  };
  const volume = () => stage.get(VOLUMES, undefined, 'pvc-uid-data');
  return { stage, run, machine, volume };
}

test('a PVC gets a directory on the selected node, as a local volume with node affinity', async (t) => {
  const { stage, run, volume } = await start();
  stage.store.put(CLAIMS, aClaim());
  t.deepEqual(await run(), ['make shop/data pvc-uid-data on node-1']);
  const { metadata, spec } = volume();
  const { [NOTE]: note, ...annotations } = metadata.annotations;
  t.like(JSON.parse(note), { uid: 'uid-data', namespaceUid: 'uid-shop' });
  t.deepEqual(annotations, {
    'pv.kubernetes.io/provisioned-by': 'troupe.dev/folder',
    'volume.troupe.dev/nodes': 'node-1',
  });
  t.deepEqual(spec, {
    capacity: { storage: '5Gi' },
    accessModes: ['ReadWriteOnce'],
    volumeMode: 'Filesystem',
    persistentVolumeReclaimPolicy: 'Delete',
    storageClassName: 'standard',
    claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data', uid: 'uid-data' },
    local: { path: '/disk/folder' },
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['machine-1'] }] },
        ],
      },
    },
  });
  t.deepEqual(stage.messages, ['ProvisioningSucceeded: Successfully provisioned volume pvc-uid-data']);
  t.deepEqual(await run(), []);
});

test('a PVC that a directory cannot satisfy stays pending with an event', async (t) => {
  const cases: [object, RegExp][] = [
    [aClaim({ accessModes: ['ReadWriteOnce', 'ReadOnlyMany'] }), /cannot be ReadOnlyMany/],
    [aClaim({ volumeMode: 'Block' }), /not a block device/],
    [aClaim({ dataSource: { kind: 'PersistentVolumeClaim', name: 'old' } }), /data sources are not supported/],
    [aClaim({ selector: { matchLabels: { disk: 'fast' } } }), /claim Selector is not supported/],
  ];
  for (const [claim, why] of cases) {
    const { stage, run } = await start();
    stage.store.put(CLAIMS, claim);
    t.deepEqual(await run(), []);
    t.regex(stage.messages.join(), why);
  }
});

test('a PVC without a selected node waits, with an event only if its class binds immediately', async (t) => {
  for (const volumeBindingMode of ['WaitForFirstConsumer', 'Immediate']) {
    const { stage, run } = await start();
    stage.store.put(CLASSES, { ...builtInStorageClass(true), volumeBindingMode });
    stage.store.put(CLAIMS, aClaim({}, { [SELECTED]: undefined }));
    t.deepEqual(await run(), []);
    t.is(stage.messages.length, volumeBindingMode === 'Immediate' ? 1 : 0);
  }
});

test('a failed or lost node is returned to the scheduler, but not a Ready one whose agent is starting', async (t) => {
  const cases: [string, Error, boolean][] = [
    ['True', new ServiceUnavailableError('ENOSPC: no space left on device'), true],
    ['True', new NodeUnavailableError('nobody answers'), false],
    ['Unknown', new NodeUnavailableError('nobody answers'), true],
  ];
  for (const [ready, error, isLeft] of cases) {
    const { stage, run, machine } = await start();
    stage.store.put('nodes', aNode(ready));
    machine.refuse = error;
    stage.store.put(CLAIMS, aClaim());
    t.is((await run()).length, 1);
    t.is(stage.get(CLAIMS, 'shop', 'data').metadata.annotations[SELECTED], isLeft ? undefined : 'node-1');
    t.is(stage.messages.join().includes(error.message), isLeft);
  }
});

test('reclaim policy Delete moves the directory to the trash, and Retain keeps it even if the volume is deleted', async (t) => {
  const { stage, run, volume } = await start();
  const released = async (policy: string) => {
    stage.store.put(CLAIMS, aClaim());
    await run();
    const { metadata, spec, ...made } = volume();
    const finalizers = [...metadata.finalizers, PROTECTION];
    stage.store.remove(CLAIMS, 'shop/data');
    stage.store.put(VOLUMES, {
      ...made,
      metadata: { ...metadata, finalizers },
      spec: { ...spec, persistentVolumeReclaimPolicy: policy },
      status: { phase: 'Released' },
    });
  };
  await released('Delete');
  t.deepEqual(await run(), ['trash shop/data pvc-uid-data on node-1']);
  t.deepEqual(volume().metadata.finalizers, [PROTECTION]);
  stage.store.remove(VOLUMES, 'pvc-uid-data');

  await released('Retain');
  t.deepEqual(await run(), []);
  t.is(volume().metadata.deletionTimestamp, undefined);
  await stage.client.delete(VOLUMES, 'pvc-uid-data');
  t.deepEqual(await run(), []);
  t.deepEqual(volume().metadata.finalizers, [PROTECTION]);
});

test('only a class that opts out and a generic ephemeral volume bypass the trash', async (t) => {
  const ownedBy = (name: string) => [{ apiVersion: 'v1', kind: 'Pod', name, uid: 'pod', controller: true }];
  const cases: [string, object, RegExp][] = [
    ['false', {}, /^remove /],
    ['true', { name: 'job-scratch', ownerReferences: ownedBy('job') }, /^remove /],
    ['true', { name: 'data-db-0', ownerReferences: ownedBy('db-0') }, /^trash /],
  ];
  for (const [keepDeleted, own, request] of cases) {
    const { stage, run, volume } = await start();
    const metadata = { ...aClaim().metadata, uid: 'uid-data', ...own };
    stage.store.put(CLASSES, { ...builtInStorageClass(true), parameters: { keepDeleted } });
    stage.store.put(CLAIMS, { ...aClaim(), metadata });
    await run();
    stage.store.remove(CLAIMS, `shop/${metadata.name}`);
    stage.store.put(VOLUMES, { ...volume(), status: { phase: 'Released' } });
    t.regex((await run()).join(), request);
  }
});

test('a mistyped keepDeleted or undelete annotation is reported, and provisions nothing', async (t) => {
  const cases: [string | undefined, RegExp][] = [
    [undefined, /keepDeleted must be "true" or "false"/],
    ['pvc-1', /must have the form NODE\/VOLUME/],
    ['node-1/pvc-1', /volumeName must be "pvc-1-r1"/],
  ];
  for (const [wanted, message] of cases) {
    const { stage, run } = await start();
    stage.store.put(CLASSES, { ...builtInStorageClass(true), parameters: { keepDeleted: 'no' } });
    stage.store.put(CLAIMS, aClaim({}, { 'volume.troupe.dev/undelete': wanted }));
    t.deepEqual(await run(), []);
    t.regex(stage.messages.join(), message);
  }
});

test("an earlier release's volume gets a note of its claim, without binding or oversized annotations", async (t) => {
  const { stage, run, volume } = await start();
  stage.store.put(CLAIMS, aClaim({}, { huge: 'x'.repeat(200_000), team: 'a' }));
  await run();
  const { [NOTE]: _, ...annotations } = volume().metadata.annotations;
  stage.store.put(VOLUMES, { ...volume(), metadata: { ...volume().metadata, annotations } });
  await run();
  const { namespaceUid, metadata } = JSON.parse(volume().metadata.annotations[NOTE]);
  t.deepEqual([namespaceUid, metadata.annotations], ['uid-shop', { team: 'a' }]);
});

test('deleting a volume waits for its unavailable node, and completes once the Node is deleted', async (t) => {
  const { stage, run, machine, volume } = await start();
  stage.store.put(CLAIMS, aClaim());
  await run();
  stage.store.remove(CLAIMS, 'shop/data');
  stage.store.put(VOLUMES, { ...volume(), status: { phase: 'Released' } });
  machine.refuse = new NodeUnavailableError('node "node-1" does not answer');
  await run();
  t.truthy(volume().metadata.deletionTimestamp);
  t.true(stage.messages.includes('VolumeFailedDelete: node "node-1" does not answer'));
  stage.store.remove('nodes', 'node-1');
  stage.store.put(VOLUMES, volume());
  await run();
  t.is(volume(), undefined);
});

test('the built-in StorageClass is created once per cluster, and is not the default if one exists', async (t) => {
  const begin = async (records: Map<string, Uint8Array>, ...classes: object[]) => {
    const stage = new Stage();
    for (const each of classes) stage.store.put(CLASSES, each);
    const controller = new DefaultClassController({
      getRecord: async (name) => records.get(name),
      putRecordIfAbsent: async (name, bytes) => records.set(name, bytes).get(name)!,
    });
    await stage.start(controller);
    await stage.run(controller);
    return stage.get(CLASSES, undefined, 'standard');
  };
  const records = new Map<string, Uint8Array>();
  t.deepEqual((await begin(records)).metadata.annotations, { 'storageclass.kubernetes.io/is-default-class': 'true' });
  t.is(await begin(records), undefined);

  const own = builtInStorageClass(true);
  const made = await begin(new Map(), { ...own, metadata: { ...own.metadata, name: 'fast' } });
  t.is(made.metadata.annotations, undefined);
});
