/** Checks the volume model against the Kubernetes documentation. */
import test from 'ava';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';
import { randomNode } from './cases/node-cases.js';
import {
  boundPair,
  randomClaim,
  randomClasses,
  randomCsiNode,
  randomMounts,
  randomVolume,
} from './cases/volume-cases.js';
import type { Claim, Cluster, Metadata, Mount, Node, Pod, StorageClass, Volume } from './objects.js';
import { whyNot } from './placement.js';
import { NO_SUCH_VOLUME, NOTHING_TO_BIND, OUT_OF_REACH } from './volume-binding.js';
import {
  CLAIM_TAKEN,
  DISK_TAKEN,
  NOT_BOUND,
  OTHER_ZONE,
  refusal,
  TOO_MANY_VOLUMES,
  whyNoStorage,
} from './volume-rules.js';

const ZONE = 'topology.kubernetes.io/zone';
const BETA_ZONE = 'failure-domain.beta.kubernetes.io/zone';

const aNode = (name: string, labels: Record<string, string> = {}): Node => ({
  metadata: { name, labels: { 'kubernetes.io/hostname': name, ...labels } },
  status: { allocatable: { cpu: '4', pods: 10 } },
});
const nodes = [aNode('n1', { [ZONE]: 'a' }), aNode('n2', { [ZONE]: 'b' }), aNode('n3')];

const aPod = (name: string, volumes: readonly Mount[], nodeName?: string): Pod => ({
  metadata: { name, uid: name, namespace: 'default' },
  spec: { containers: [{ name: 'c' }], volumes, ...(nodeName ? { nodeName } : {}) },
});
const mounting = (...claimNames: string[]): Mount[] =>
  claimNames.map((claimName) => ({ name: claimName, persistentVolumeClaim: { claimName } }));

const aClaim = (name: string, spec: Partial<Claim['spec']> = {}, metadata: Partial<Metadata> = {}): Claim => ({
  metadata: { name, uid: `uid-${name}`, namespace: 'default', ...metadata },
  spec: {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '5Gi' } },
    storageClassName: 'by-hand',
    ...spec,
  },
  status: { phase: 'Pending' },
});
const asking = (storage: string) => ({ resources: { requests: { storage } } });

const aVolume = (name: string, spec: Partial<Volume['spec']> = {}, labels: Record<string, string> = {}): Volume => ({
  metadata: { name, labels },
  spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '5Gi' }, storageClassName: 'by-hand', ...spec },
  status: { phase: 'Available' },
});
const at = (...values: string[]) => ({
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values }] }],
    },
  },
});

const waits = { volumeBindingMode: 'WaitForFirstConsumer' } as const;
const classes: StorageClass[] = [
  { metadata: { name: 'at-once' }, provisioner: 'csi.example.com' },
  { metadata: { name: 'by-hand' }, provisioner: 'kubernetes.io/no-provisioner', ...waits },
  { metadata: { name: 'made' }, provisioner: 'csi.example.com', ...waits },
  {
    metadata: { name: 'made-in-a' },
    provisioner: 'csi.example.com',
    ...waits,
    allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE, values: ['a'] }] }],
  },
];

const aCluster = (more: Partial<Cluster>): Cluster => ({ nodes, pods: [], namespaces: [], classes, ...more });
const where = (pod: Pod, cluster: Cluster): string[] => nodes.map((node) => whyNot(pod, node, cluster).join(', '));

test('a local volume restricts its pod to the node that has the disk', (t) => {
  const { claim, volume } = boundPair(aClaim('data'), aVolume('disk', at('n2')));
  const cluster = aCluster({ claims: [claim], volumes: [volume] });
  t.is(refusal(aPod('p', mounting('data')), cluster), undefined);
  t.deepEqual(where(aPod('p', mounting('data')), cluster), [OUT_OF_REACH, '', OUT_OF_REACH]);
});

test('a WaitForFirstConsumer claim allows nodes where a volume is available or can be provisioned', (t) => {
  const of = (storageClassName: string, annotations = {}) =>
    aCluster({ claims: [aClaim('data', { storageClassName }, { annotations })], volumes: [aVolume('disk', at('n3'))] });
  const pod = aPod('p', mounting('data'));
  t.deepEqual(where(pod, of('by-hand')), [NOTHING_TO_BIND, NOTHING_TO_BIND, '']);
  t.deepEqual(where(pod, of('made')), ['', '', '']);
  t.deepEqual(where(pod, of('made-in-a')), ['', NOTHING_TO_BIND, NOTHING_TO_BIND]);
  const chosen = { 'volume.kubernetes.io/selected-node': 'n2' };
  t.deepEqual(where(pod, of('made', chosen)), [NOTHING_TO_BIND, '', NOTHING_TO_BIND]);
});

test('a volume binds only if its size, access modes, volume mode, class, labels and phase suit the claim', (t) => {
  const answer = (claim: Partial<Claim['spec']>, volume: Volume) => {
    const cluster = aCluster({ claims: [aClaim('data', claim)], volumes: [volume] });
    return whyNot(aPod('p', mounting('data')), nodes[0]!, cluster)[0];
  };
  const block = { volumeMode: 'Block' };
  const ssd = { selector: { matchLabels: { disk: 'ssd' } } };
  t.is(answer({}, aVolume('v')), undefined);
  t.is(answer(block, aVolume('v', block)), undefined);
  t.is(answer(ssd, aVolume('v', {}, { disk: 'ssd' })), undefined);
  t.is(answer(asking('5121Mi'), aVolume('v')), NOTHING_TO_BIND);
  t.is(answer({ accessModes: ['ReadWriteOnce', 'ReadWriteMany'] }, aVolume('v')), NOTHING_TO_BIND);
  t.is(answer(block, aVolume('v')), NOTHING_TO_BIND);
  t.is(answer({}, aVolume('v', { storageClassName: 'made' })), NOTHING_TO_BIND);
  t.is(answer(ssd, aVolume('v')), NOTHING_TO_BIND);
  t.is(answer({}, { ...aVolume('v'), status: { phase: 'Released' } }), NOTHING_TO_BIND);
});

test('the smallest claim is matched first, and gets the smallest suitable volume', (t) => {
  const claims = [aClaim('large', asking('6Gi')), aClaim('small', asking('1Gi'))];
  const sized = (...sizes: string[]) => sizes.map((storage) => aVolume(storage, { capacity: { storage } }));
  const pod = aPod('p', mounting('large', 'small'));
  t.is(where(pod, aCluster({ claims, volumes: sized('9Gi', '2Gi') }))[0], '');
  t.is(where(pod, aCluster({ claims, volumes: sized('9Gi') }))[0], NOTHING_TO_BIND);
  const picky = [aClaim('large', { ...asking('2Gi'), selector: { matchLabels: { disk: 'ssd' } } }), claims[1]!];
  const volumes = [aVolume('v1', { capacity: { storage: '3Gi' } }, { disk: 'ssd' }), aVolume('v2')];
  t.is(where(pod, aCluster({ claims: picky, volumes }))[0], NOTHING_TO_BIND, 'the small claim takes the only ssd');
});

test('a volume reserved for a claim is the only candidate for it, and no other claim can use it', (t) => {
  const reservedFor = (name: string) =>
    aVolume('reserved', { ...at('n1'), capacity: { storage: '9Gi' }, claimRef: { namespace: 'default', name } });
  const cluster = (name: string) =>
    aCluster({ claims: [aClaim('data')], volumes: [aVolume('free'), reservedFor(name)] });
  const pod = aPod('p', mounting('data'));
  t.deepEqual(where(pod, cluster('data')), ['', NOTHING_TO_BIND, NOTHING_TO_BIND]);
  t.deepEqual(where(pod, cluster('other')), ['', '', '']);
  t.is(where(pod, aCluster({ claims: [aClaim('data')], volumes: [reservedFor('other')] }))[0], NOTHING_TO_BIND);
});

test('a pod with a missing, lost, terminating or unbound immediate claim is rejected before filtering', (t) => {
  const answer = (claim: Claim, ...volumes: Volume[]) =>
    refusal(aPod('p', mounting('data')), aCluster({ claims: [claim], volumes }));
  t.is(answer(aClaim('other')), 'persistentvolumeclaim "data" not found');
  t.is(answer(aClaim('data', {}, { namespace: 'other' })), 'persistentvolumeclaim "data" not found');
  const going = { deletionTimestamp: '2026-01-01T00:00:00Z' };
  t.is(answer(aClaim('data', {}, going)), 'persistentvolumeclaim "data" is being deleted');
  const { claim, volume } = boundPair(aClaim('data'), aVolume('disk'));
  t.is(
    answer({ ...claim, status: { phase: 'Lost' } }),
    'persistentvolumeclaim "data" bound to non-existent persistentvolume "disk"',
  );
  t.is(answer(claim), 'persistentvolume "disk" not found');
  t.is(answer(claim, volume), undefined);
  t.is(answer(aClaim('data')), undefined);
  t.is(answer(aClaim('data', { storageClassName: 'at-once' })), NOT_BOUND);
  t.is(answer(aClaim('data', { storageClassName: '' })), NOT_BOUND);
  t.is(
    answer(aClaim('data', { volumeName: 'disk' }), volume),
    NOT_BOUND,
    'a claim that only names its volume is not bound yet',
  );
});

test('a pod with an ephemeral volume waits for a claim that it owns', (t) => {
  const { spec } = aClaim('template');
  const pod = aPod('p', [{ name: 'scratch', ephemeral: { volumeClaimTemplate: { spec } } }]);
  const owned = aClaim('p-scratch', {}, { ownerReferences: [{ uid: 'p', controller: true }] });
  t.is(
    refusal(pod, aCluster({})),
    'waiting for ephemeral volume controller to create the persistentvolumeclaim "p-scratch"',
  );
  t.is(
    refusal(pod, aCluster({ claims: [aClaim('p-scratch')] })),
    'PVC default/p-scratch was not created for pod default/p (pod is not owner)',
  );
  t.is(refusal(pod, aCluster({ claims: [owned] })), undefined);
  const orphan = aCluster({ claims: [boundPair(owned, aVolume('gone')).claim] });
  t.is(refusal(pod, orphan), undefined);
  t.deepEqual(where(pod, orphan), [NO_SUCH_VOLUME, NO_SUCH_VOLUME, NO_SUCH_VOLUME]);
});

test('a claim in use blocks a second pod on all nodes if ReadWriteOncePod, and on none if ReadWriteOnce', (t) => {
  const cluster = (mode: string, nodeName?: string) => {
    const { claim, volume } = boundPair(aClaim('data', { accessModes: [mode] }), aVolume('disk'));
    return aCluster({ claims: [claim], volumes: [volume], pods: [aPod('first', mounting('data'), nodeName)] });
  };
  const pod = aPod('second', mounting('data'));
  t.deepEqual(where(pod, cluster('ReadWriteOncePod', 'n1')), [CLAIM_TAKEN, CLAIM_TAKEN, CLAIM_TAKEN]);
  t.deepEqual(where(pod, cluster('ReadWriteOncePod')), ['', '', ''], 'the first pod is not scheduled yet');
  t.deepEqual(
    where(pod, cluster('ReadWriteOnce', 'n1')),
    ['', '', ''],
    'ReadWriteOnce is enforced on attach, not by the scheduler',
  );
});

test('pods on one node can share an inline disk only read-only, and never an AWS EBS volume', (t) => {
  const answer = (mine: Omit<Mount, 'name'>, theirs = mine) => {
    const pods = [aPod('first', [{ name: 'd', ...theirs }], 'n1')];
    return where(aPod('second', [{ name: 'd', ...mine }]), aCluster({ pods })).slice(0, 2);
  };
  const gce = (readOnly: boolean) => ({ gcePersistentDisk: { pdName: 'd', readOnly } });
  const aws = { awsElasticBlockStore: { volumeID: 'd', readOnly: true } };
  const iscsi = (lun: number) => ({ iscsi: { targetPortal: 'p', iqn: 'q', lun } });
  const rbd = (...monitors: string[]) => ({ rbd: { monitors, image: 'i' } });
  t.deepEqual(answer(gce(true)), ['', '']);
  t.deepEqual(answer(gce(true), gce(false)), [DISK_TAKEN, '']);
  t.deepEqual(answer(aws), [DISK_TAKEN, '']);
  t.deepEqual(answer(iscsi(0), iscsi(1)), [DISK_TAKEN, '']);
  t.deepEqual(answer(rbd('a', 'b'), rbd('b', 'c')), [DISK_TAKEN, '']);
  t.deepEqual(answer(rbd('a'), rbd('b')), ['', '']);
});

test("a node accepts a driver's volumes up to its CSINode limit, counting each volume once", (t) => {
  const csi = (volumeHandle: string) => ({ csi: { driver: 'csi.example.com', volumeHandle } });
  const pairs = ['a', 'b'].map((name) => boundPair(aClaim(name), aVolume(name, csi(name))));
  const claims = [...pairs.map(({ claim }) => claim), aClaim('new', { storageClassName: 'made' })];
  const cluster = (count: number, ...used: string[]) =>
    aCluster({
      claims,
      volumes: pairs.map(({ volume }) => volume),
      pods: [aPod('p1', mounting(...used), 'n1'), aPod('p2', mounting(...used), 'n1')],
      csiNodes: [
        {
          metadata: { name: 'n1' },
          spec: { drivers: [{ name: 'csi.example.com', nodeID: '1', allocatable: { count } }] },
        },
      ],
    });
  t.deepEqual(where(aPod('p', mounting('b')), cluster(1, 'a')), [TOO_MANY_VOLUMES, '', '']);
  t.is(where(aPod('p', mounting('b')), cluster(2, 'a'))[0], '');
  t.is(where(aPod('p', mounting('a')), cluster(1, 'a'))[0], '', 'the volume is already attached');
  t.is(where(aPod('p', mounting('a')), cluster(1, 'a', 'b'))[0], '', 'the pod adds no volume');
  t.is(
    where(aPod('p', mounting('new')), cluster(1, 'a'))[0],
    TOO_MANY_VOLUMES,
    'an unbound claim counts against the driver of its class',
  );
});

test('a volume with zone labels fits nodes in those zones and nodes without topology labels', (t) => {
  const answer = (labels: Record<string, string>) => {
    const { claim, volume } = boundPair(aClaim('data'), aVolume('disk', {}, labels));
    return where(aPod('p', mounting('data')), aCluster({ claims: [claim], volumes: [volume] }));
  };
  t.deepEqual(answer({ [ZONE]: 'a' }), ['', OTHER_ZONE, '']);
  t.deepEqual(answer({ [BETA_ZONE]: 'b' }), [OTHER_ZONE, '', '']);
  t.deepEqual(answer({ [ZONE]: 'a__b' }), ['', '', '']);
  t.deepEqual(answer({ 'topology.kubernetes.io/region': 'r' }), [OTHER_ZONE, OTHER_ZONE, '']);
});

/** Generates a small cluster whose pods mount its claims. Every second claim is bound. */
function randomStorage(random: SeededRandom): Cluster {
  const names = ['n1', 'n2', 'n3', 'n4'];
  const storageClasses = randomClasses(random);
  const pairs = ['a', 'b', 'c', 'd', 'e', 'f'].map((name, i) => {
    const claim = randomClaim(random, name, 'default', storageClasses);
    const volume = randomVolume(random, `v-${name}`, names);
    return i % 2 === 0 ? boundPair(claim, volume) : { claim, volume };
  });
  const claims = pairs.map(({ claim }) => claim);
  const mounts = () =>
    randomMounts(
      random,
      claims.map(({ metadata }) => metadata.name),
    );
  return {
    nodes: names.map((name) => randomNode(random, name)),
    pods: [aPod('p1', mounts(), 'n1'), aPod('p2', mounts(), 'n2'), aPod('new', mounts())],
    namespaces: [],
    claims,
    volumes: pairs.map(({ volume }) => volume),
    classes: storageClasses,
    csiNodes: names.map((name) => randomCsiNode(random, name)),
  };
}

test('random storage cases are both accepted and rejected, and exercise every rule', (t) => {
  const said = new Map<string, number>();
  for (let seed = 1; seed <= 1000; seed++) {
    const cluster = randomStorage(new SeededRandom(seed));
    const pod = cluster.pods[2]!;
    const refused = refusal(pod, cluster);
    const reasons = refused ? [refused] : cluster.nodes.map((node) => whyNoStorage(pod, node, cluster)[0] ?? 'welcome');
    for (const reason of reasons) said.set(reason, (said.get(reason) ?? 0) + 1);
  }
  const byNodes = [DISK_TAKEN, CLAIM_TAKEN, TOO_MANY_VOLUMES, OUT_OF_REACH, NOTHING_TO_BIND, OTHER_ZONE];
  t.deepEqual([...said.keys()].toSorted(), ['welcome', NOT_BOUND, ...byNodes].toSorted());
});
