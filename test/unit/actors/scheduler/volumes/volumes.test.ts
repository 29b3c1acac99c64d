/** Tests the scheduling of pods with volumes, using the real auctioneer and bidders. */
import test from 'ava';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';
import { aClaim, aClass, aLocalVolume, aPodWith, aVolume, bindTogether, ZONE } from './storage-objects.js';

const CLASSES = 'storageclasses.storage.k8s.io';
const CLAIMS = 'persistentvolumeclaims';
const VOLUMES = 'persistentvolumes';
const SELECTED_NODE = 'volume.kubernetes.io/selected-node';

async function open(...nodes: any[]): Promise<Hall> {
  const hall = new Hall();
  hall.put('nodes', ...nodes);
  await hall.auctioneer.start();
  await hall.settle();
  return hall;
}

async function put(hall: Hall, type: string, ...objects: any[]): Promise<void> {
  for (const object of objects) hall.store.put(type, object);
  await hall.settle();
}

const inOrder = (names: readonly string[]): string[] => names.toSorted((a, b) => a.localeCompare(b));
const nodeOf = (hall: Hall, pod: string): string | undefined => hall.pod(pod).spec.nodeName;
const whyOf = (hall: Hall, pod: string): string =>
  hall.pod(pod).status.conditions?.find(({ type }: any) => type === 'PodScheduled')?.message ?? '';
const claimOf = (hall: Hall, name: string): any => hall.store.of(CLAIMS).get(`default/${name}`);
const volumeOf = (hall: Hall, name: string): any => hall.store.of(VOLUMES).get(name);

test('a pod reports a missing or unbound claim, and is then bound to a node that can reach the volume', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'), aNode('n3'));
  await put(hall, CLASSES, aClass('now', { volumeBindingMode: 'Immediate' }));
  await put(hall, 'pods', aPodWith('db', 'data'));
  t.regex(whyOf(hall, 'db'), /^0\/3 nodes are available: persistentvolumeclaim "data" not found\. /);
  await put(hall, CLAIMS, aClaim('data', 'now'));
  t.regex(whyOf(hall, 'db'), /^0\/3 nodes are available: pod has unbound immediate PersistentVolumeClaims\. /);
  await put(hall, VOLUMES, aLocalVolume('v2', 'now', 'n2'));
  bindTogether(hall, 'data', 'v2');
  await hall.clock.advance(5_000);
  await hall.settle();
  t.is(nodeOf(hall, 'db'), 'n2');
});

test('a WaitForFirstConsumer claim gets the smallest suitable volume on a feasible node, then the pod binds', async (t) => {
  const hall = await open(aNode('n1', { taints: [{ key: 'a', effect: 'NoSchedule' }] }), aNode('n2'), aNode('n3'));
  await put(hall, CLASSES, aClass('local'));
  const sizes = { v1: ['n1', '2Gi'], v2: ['n2', '9Gi'], 'v2-small': ['n2', '3Gi'], v3: ['n3', '1Gi'] } as const;
  for (const [name, [node, size]] of Object.entries(sizes))
    await put(hall, VOLUMES, aLocalVolume(name, 'local', node, size));
  await put(hall, CLAIMS, aClaim('data', 'local', '2Gi'));
  await put(hall, 'pods', aPodWith('db', 'data'));
  t.deepEqual([nodeOf(hall, 'db'), hall.pod('db').status.nominatedNodeName], [undefined, 'n2']);
  t.like(volumeOf(hall, 'v2-small').spec.claimRef, { name: 'data', namespace: 'default', uid: 'uid-data' });
  t.is(volumeOf(hall, 'v2').spec.claimRef, undefined);
  bindTogether(hall, 'data', 'v2-small');
  await hall.settle();
  t.is(nodeOf(hall, 'db'), 'n2');
});

test('two pods never get the same volume, and a pod that finds none reports it', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  await put(hall, CLASSES, aClass('local'));
  await put(hall, VOLUMES, aLocalVolume('v1', 'local', 'n1'), aLocalVolume('v2', 'local', 'n2'));
  await put(hall, CLAIMS, ...['a', 'b', 'c'].map((name) => aClaim(name, 'local')));
  await put(hall, 'pods', ...['a', 'b', 'c'].map((name) => aPodWith(name, name)));
  const taken = ['v1', 'v2'].map((name) => volumeOf(hall, name).spec.claimRef?.name);
  t.deepEqual(inOrder(taken), ['a', 'b']);
  t.regex(
    whyOf(hall, 'c'),
    /^0\/2 nodes are available: 2 node\(s\) didn't find available persistent volumes to bind\. /,
  );
  await put(hall, VOLUMES, aVolume('v3', 'local'));
  await hall.clock.advance(5_000);
  await hall.settle();
  t.is(volumeOf(hall, 'v3').spec.claimRef?.name, 'c');
});

test('the selected node respects allowedTopologies, and is chosen again if the provisioner clears it', async (t) => {
  const zones = { n1: 'z1', n2: 'z2', n3: 'z2' };
  const hall = await open(...Object.entries(zones).map(([name, zone]) => aNode(name, { labels: { [ZONE]: zone } })));
  const allowedTopologies = [{ matchLabelExpressions: [{ key: ZONE, values: ['z2'] }] }];
  await put(hall, CLASSES, aClass('made', { provisioner: 'csi.example.com', allowedTopologies }));
  await put(hall, CLAIMS, aClaim('data', 'made'));
  await put(hall, 'pods', aPodWith('db', 'data'));
  const first = claimOf(hall, 'data').metadata.annotations[SELECTED_NODE];
  t.true(['n2', 'n3'].includes(first), first);
  // The provisioner has no capacity there: the node is removed, and the annotation is cleared.
  hall.store.remove('nodes', first);
  const { metadata, ...rest } = claimOf(hall, 'data');
  await put(hall, CLAIMS, { ...rest, metadata: { ...metadata, annotations: {} } });
  const second = claimOf(hall, 'data').metadata.annotations[SELECTED_NODE];
  t.deepEqual(inOrder([first, second]), ['n2', 'n3']);
  await put(hall, VOLUMES, aVolume('made-1', 'made'));
  bindTogether(hall, 'data', 'made-1');
  await hall.settle();
  t.is(nodeOf(hall, 'db'), second);
});

test('a provisioner that repeatedly clears the selected node is retried with backoff', async (t) => {
  const hall = await open(aNode('n1'));
  await put(hall, CLASSES, aClass('made', { provisioner: 'csi.example.com' }));
  await put(hall, CLAIMS, aClaim('data', 'made'));
  await put(hall, 'pods', aPodWith('db', 'data'));
  const pausesMs: number[] = [];
  for (let asked = 0; asked < 4; asked++) {
    const { metadata, ...rest } = claimOf(hall, 'data');
    t.is(metadata.annotations[SELECTED_NODE], 'n1');
    await put(hall, CLAIMS, { ...rest, metadata: { ...metadata, annotations: {} } });
    t.is(hall.pod('db').status.nominatedNodeName, asked === 0 ? 'n1' : undefined);
    const beganMs = hall.clock.now();
    while (!claimOf(hall, 'data').metadata.annotations[SELECTED_NODE]) {
      await hall.clock.advance(500);
      await hall.settle();
    }
    pausesMs.push(hall.clock.now() - beganMs);
  }
  t.deepEqual(pausesMs, [0, 2_000, 4_000, 8_000]);
});

test('a pod is retried when its claim gets a StorageClass', async (t) => {
  const hall = await open(aNode('n1'));
  await put(hall, CLASSES, aClass('made', { provisioner: 'csi.example.com' }));
  await put(hall, CLAIMS, aClaim('data', ''));
  await put(hall, 'pods', aPodWith('db', 'data'));
  t.regex(whyOf(hall, 'db'), /unbound immediate PersistentVolumeClaims/);
  const { spec, ...rest } = claimOf(hall, 'data');
  await put(hall, CLAIMS, { ...rest, spec: { ...spec, storageClassName: 'made' } });
  t.is(claimOf(hall, 'data').metadata.annotations[SELECTED_NODE], 'n1');
});

test('a volume with another VolumeAttributesClass does not match a claim', async (t) => {
  const hall = await open(aNode('n1'));
  await put(hall, CLASSES, aClass('local'));
  await put(hall, VOLUMES, aVolume('slow', 'local', '1Gi', { volumeAttributesClassName: 'slow' }));
  await put(hall, VOLUMES, aVolume('gold', 'local', '9Gi', { volumeAttributesClassName: 'gold' }));
  await put(hall, CLAIMS, aClaim('data', 'local', '1Gi', { volumeAttributesClassName: 'gold' }));
  await put(hall, 'pods', aPodWith('db', 'data'));
  t.deepEqual(
    ['slow', 'gold'].map((name) => volumeOf(hall, name).spec.claimRef?.name),
    [undefined, 'data'],
  );
});

test('a claim that is recreated while its volume is being bound gets another volume at once', async (t) => {
  const hall = await open(aNode('n1'));
  await put(hall, CLASSES, aClass('local'));
  await put(hall, VOLUMES, aVolume('v1', 'local', '1Gi'), aVolume('v2', 'local', '2Gi'));
  await put(hall, CLAIMS, aClaim('data', 'local'));
  hall.client.refuse = (_, type) => {
    if (type !== VOLUMES) return;
    hall.client.refuse = () => {};
    const { metadata, ...rest } = claimOf(hall, 'data');
    hall.store.remove(CLAIMS, 'default/data');
    hall.store.put(CLAIMS, { ...rest, metadata: { ...metadata, uid: 'uid-new' } });
  };
  await put(hall, 'pods', aPodWith('db', 'data'));
  t.deepEqual(
    ['v1', 'v2'].map((name) => volumeOf(hall, name).spec.claimRef?.uid),
    ['uid-data', 'uid-new'],
  );
});

test('a node does not win if a volume binding ruled it out during the bidding', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2', { taints: [{ key: 'a', effect: 'NoSchedule' }] }));
  await put(hall, CLASSES, aClass('local'));
  await put(hall, VOLUMES, aLocalVolume('v1', 'local', 'n1'), aLocalVolume('v2', 'local', 'n2'));
  await put(hall, CLAIMS, aClaim('data', 'local'));
  hall.reaching = async (_, method) => {
    if (method !== 'bid') return;
    hall.reaching = undefined;
    await Promise.resolve();
    bindTogether(hall, 'data', 'v2');
  };
  await put(hall, 'pods', aPodWith('db', 'data'));
  await hall.clock.advance(5_000);
  await hall.settle();
  t.is(nodeOf(hall, 'db'), undefined);
  t.regex(whyOf(hall, 'db'), /untolerated taint/);
});

test('a ReadWriteOncePod claim keeps a second pod pending until the first is deleted', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  await put(hall, VOLUMES, aVolume('v1', ''));
  await put(hall, CLAIMS, aClaim('data', '', '1Gi', { accessModes: ['ReadWriteOncePod'] }));
  bindTogether(hall, 'data', 'v1');
  await put(hall, 'pods', aPodWith('one', 'data'), aPodWith('two', 'data'));
  t.truthy(nodeOf(hall, 'one'));
  t.regex(
    whyOf(hall, 'two'),
    /: 2 node\(s\) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod\. /,
  );
  hall.store.remove('pods', 'default/one');
  await hall.clock.advance(5_000);
  await hall.settle();
  t.truthy(nodeOf(hall, 'two'));
});

test('a node gets no more volumes than the attach limit of the driver, and a shared volume counts once', async (t) => {
  const hall = await open(aNode('n1'));
  const drivers = [{ name: 'csi.example.com', nodeID: 'n1', allocatable: { count: 1 } }];
  await put(hall, 'csinodes.storage.k8s.io', { metadata: { name: 'n1' }, spec: { drivers } });
  for (const name of ['a', 'b']) {
    const csi = { driver: 'csi.example.com', volumeHandle: name };
    await put(hall, VOLUMES, aVolume(`v-${name}`, '', '1Gi', { csi }));
    await put(hall, CLAIMS, aClaim(name, ''));
    bindTogether(hall, name, `v-${name}`);
  }
  await put(hall, 'pods', aPodWith('first', 'a'));
  await put(hall, 'pods', aPodWith('same', 'a'), aPodWith('other', 'b'));
  t.deepEqual(
    ['first', 'same', 'other'].map((name) => nodeOf(hall, name)),
    ['n1', 'n1', undefined],
  );
  t.regex(whyOf(hall, 'other'), /: 1 node\(s\) exceed max volume count\. /);
});

test('a volume with a zone label restricts its pod to nodes in the listed zones', async (t) => {
  const hall = await open(aNode('n1', { labels: { [ZONE]: 'z1' } }));
  const volume = aVolume('v1', '');
  await put(hall, VOLUMES, { ...volume, metadata: { name: 'v1', labels: { [ZONE]: 'z2__z3' } } });
  await put(hall, CLAIMS, aClaim('data', ''));
  bindTogether(hall, 'data', 'v1');
  await put(hall, 'pods', aPodWith('db', 'data'));
  t.regex(whyOf(hall, 'db'), /: 1 node\(s\) had no available volume zone\. /);
  await put(hall, 'nodes', aNode('n2', { labels: { [ZONE]: 'z3' } }));
  await hall.clock.advance(5_000);
  await hall.settle();
  t.is(nodeOf(hall, 'db'), 'n2');
});

test('two pods on one node can share an inline disk only if both mount it read-only', async (t) => {
  const hall = await open(aNode('n1'));
  const withDisk = (name: string, pdName: string, readOnly: boolean) =>
    aPod(name, {}, { volumes: [{ name: 'disk', gcePersistentDisk: { pdName, readOnly } }] });
  await put(hall, 'pods', withDisk('a', 'd1', true), withDisk('b', 'd1', true), withDisk('c', 'd1', false));
  t.deepEqual(
    ['a', 'b', 'c'].map((name) => nodeOf(hall, name)),
    ['n1', 'n1', undefined],
  );
  t.regex(whyOf(hall, 'c'), /: 1 node\(s\) had no available disk\. /);
});

test('a node is selected only if its CSIStorageCapacity is large enough for the claim', async (t) => {
  const hall = await open(aNode('n1', { labels: { [ZONE]: 'z1' } }), aNode('n2', { labels: { [ZONE]: 'z2' } }));
  await put(hall, 'csidrivers.storage.k8s.io', {
    metadata: { name: 'csi.example.com' },
    spec: { storageCapacity: true },
  });
  await put(hall, CLASSES, aClass('made', { provisioner: 'csi.example.com' }));
  const room = (zone: string, capacity: string) => ({
    metadata: { name: zone, namespace: 'kube-system' },
    storageClassName: 'made',
    nodeTopology: { matchLabels: { [ZONE]: zone } },
    capacity,
  });
  await put(hall, 'csistoragecapacities.storage.k8s.io', room('z1', '1Gi'));
  await put(hall, CLAIMS, aClaim('data', 'made', '5Gi'));
  await put(hall, 'pods', aPodWith('db', 'data'));
  t.regex(whyOf(hall, 'db'), /: 2 node\(s\) did not have enough free storage\. /);
  await put(hall, 'csistoragecapacities.storage.k8s.io', room('z2', '10Gi'));
  await hall.clock.advance(5_000);
  await hall.settle();
  t.is(claimOf(hall, 'data').metadata.annotations[SELECTED_NODE], 'n2');
});

test('the node with the most free storage is preferred', async (t) => {
  const capacities = { n1: '6Gi', n2: '8Gi', n3: '100Gi', n4: '7Gi' };
  const hall = await open(...Object.keys(capacities).map((name) => aNode(name, { labels: { [ZONE]: name } })));
  await put(hall, 'csidrivers.storage.k8s.io', { metadata: { name: 'disks' }, spec: { storageCapacity: true } });
  await put(hall, CLASSES, aClass('made', { provisioner: 'disks' }));
  for (const [name, capacity] of Object.entries(capacities)) {
    const where = { metadata: { name, namespace: 'kube-system' }, nodeTopology: { matchLabels: { [ZONE]: name } } };
    await put(hall, 'csistoragecapacities.storage.k8s.io', { ...where, storageClassName: 'made', capacity });
  }
  for (const name of ['a', 'b', 'c']) {
    await put(hall, CLAIMS, aClaim(name, 'made', '5Gi'));
    await put(hall, 'pods', aPodWith(name, name));
    t.is(claimOf(hall, name).metadata.annotations[SELECTED_NODE], 'n3');
  }
});

test('with preventPodSchedulingIfMissing, a pod waits for a node that runs the driver', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  const spec = { preventPodSchedulingIfMissing: true };
  await put(hall, 'csidrivers.storage.k8s.io', { metadata: { name: 'disks' }, spec });
  await put(hall, CLASSES, aClass('made', { provisioner: 'disks' }));
  await put(hall, CLAIMS, aClaim('data', 'made'));
  await put(hall, 'pods', aPodWith('db', 'data'));
  t.regex(whyOf(hall, 'db'), /: 2 disks CSI driver is not installed on the node\. /);
  await put(hall, 'csinodes.storage.k8s.io', { metadata: { name: 'n2' }, spec: { drivers: [{ name: 'disks' }] } });
  await hall.clock.advance(5_000);
  await hall.settle();
  t.is(claimOf(hall, 'data').metadata.annotations[SELECTED_NODE], 'n2');
});

const member = (pod: any, min: number) => ({
  ...pod,
  metadata: {
    ...pod.metadata,
    labels: { 'scheduling.troupe.dev/pod-group': 'g' },
    annotations: { 'scheduling.troupe.dev/pod-group-min': `${min}` },
  },
});

test('no member of a group is bound while two members would need the same volume', async (t) => {
  const hall = await open(aNode('n1'), aNode('n2'));
  await put(hall, CLASSES, aClass('local'));
  await put(hall, VOLUMES, aLocalVolume('v1', 'local', 'n1'));
  await put(hall, CLAIMS, aClaim('a', 'local'), aClaim('b', 'local'));
  for (const pod of [aPod('plain'), aPodWith('a', 'a'), aPodWith('b', 'b')]) hall.store.put('pods', member(pod, 3));
  await hall.settle();
  t.deepEqual(hall.perNode(), { '': 3 });
  t.is(volumeOf(hall, 'v1').spec.claimRef, undefined);
  await put(hall, VOLUMES, aLocalVolume('v2', 'local', 'n2'));
  await hall.clock.advance(5_000);
  await hall.settle();
  t.truthy(nodeOf(hall, 'plain'));
  t.deepEqual(inOrder(['v1', 'v2'].map((name) => volumeOf(hall, name).spec.claimRef?.name)), ['a', 'b']);
});

test('a group whose members wait for volumes on one node gets the capacity that was reserved for it', async (t) => {
  const hall = await open(aNode('n1', { allocatable: { pods: '2' } }));
  await put(hall, CLASSES, aClass('made', { provisioner: 'csi.example.com' }));
  await put(hall, CLAIMS, aClaim('a', 'made'), aClaim('b', 'made'));
  for (const name of ['a', 'b']) hall.store.put('pods', member(aPodWith(name, name), 2));
  await hall.settle();
  for (const name of ['a', 'b']) {
    await put(hall, VOLUMES, aLocalVolume(`made-${name}`, 'made', 'n1'));
    bindTogether(hall, name, `made-${name}`);
  }
  await hall.settle();
  t.deepEqual(hall.perNode(), { n1: 2 });
});

test('a cleared nomination no longer counts for anti-affinity, so the pod can return to that node', async (t) => {
  const hall = await open(aNode('n1'));
  await put(hall, CLASSES, aClass('local'));
  await put(hall, VOLUMES, aLocalVolume('v1', 'local', 'n1'));
  await put(hall, CLAIMS, aClaim('data', 'local'));
  const terms = [{ topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'db' } } }];
  const pod: any = aPodWith('db', 'data');
  await put(hall, 'pods', {
    ...pod,
    metadata: { ...pod.metadata, labels: { app: 'db' } },
    spec: { ...pod.spec, affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } },
  });
  const { status, ...kept } = hall.pod('db');
  t.is(status.nominatedNodeName, 'n1');
  await put(hall, 'pods', { ...kept, status: { phase: 'Pending' } });
  bindTogether(hall, 'data', 'v1');
  await hall.settle();
  t.is(nodeOf(hall, 'db'), 'n1');
});

test('a directory claim is not provisioned on a node whose disk is too small', async (t) => {
  const disk = (size: string) => ({ allocatable: { 'ephemeral-storage': size } });
  const hall = await open(aNode('small', disk('10Gi')), aNode('large', disk('1Ti')));
  await put(hall, CLASSES, aClass('standard', { provisioner: 'troupe.dev/folder' }));
  await put(hall, CLAIMS, aClaim('data', 'standard', '50Gi'), aClaim('huge', 'standard', '2Ti'));
  await put(hall, 'pods', aPodWith('db', 'data'), aPodWith('dwh', 'huge'));
  t.is(claimOf(hall, 'data').metadata.annotations[SELECTED_NODE], 'large');
  t.regex(whyOf(hall, 'dwh'), /: 2 node\(s\) did not have enough free storage\. /);
});
