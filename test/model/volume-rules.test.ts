/** Checks the volume model against the Kubernetes documentation. */
import test from 'ava';
import { SeededRandom } from '../simulation/world/seeded-random.js';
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

test('a local volume draws its pod to the node that has the disk', (t) => {
  const { claim, volume } = boundPair(aClaim('data'), aVolume('disk', at('n2')));
  const cluster = aCluster({ claims: [claim], volumes: [volume] });
  t.is(refusal(aPod('p', mounting('data')), cluster), undefined);
  t.deepEqual(where(aPod('p', mounting('data')), cluster), [OUT_OF_REACH, '', OUT_OF_REACH]);
});

test('a claim that waits for its first consumer lets the pod go where a volume can be had or made', (t) => {
  const of = (storageClassName: string, annotations = {}) =>
    aCluster({ claims: [aClaim('data', { storageClassName }, { annotations })], volumes: [aVolume('disk', at('n3'))] });
  const pod = aPod('p', mounting('data'));
  t.deepEqual(where(pod, of('by-hand')), [NOTHING_TO_BIND, NOTHING_TO_BIND, '']);
  t.deepEqual(where(pod, of('made')), ['', '', '']);
  t.deepEqual(where(pod, of('made-in-a')), ['', NOTHING_TO_BIND, NOTHING_TO_BIND]);
  const chosen = { 'volume.kubernetes.io/selected-node': 'n2' };
  t.deepEqual(where(pod, of('made', chosen)), [NOTHING_TO_BIND, '', NOTHING_TO_BIND]);
});

test('a volume binds only if size, access modes, volume mode, class, labels and phase are what the claim asks for', (t) => {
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

test('the smallest claim chooses first, and takes the smallest volume that will do', (t) => {
  const claims = [aClaim('large', asking('6Gi')), aClaim('small', asking('1Gi'))];
  const sized = (...sizes: string[]) => sizes.map((storage) => aVolume(storage, { capacity: { storage } }));
  const pod = aPod('p', mounting('large', 'small'));
  t.is(where(pod, aCluster({ claims, volumes: sized('9Gi', '2Gi') }))[0], '');
  t.is(where(pod, aCluster({ claims, volumes: sized('9Gi') }))[0], NOTHING_TO_BIND);
  const picky = [aClaim('large', { ...asking('2Gi'), selector: { matchLabels: { disk: 'ssd' } } }), claims[1]!];
  const volumes = [aVolume('v1', { capacity: { storage: '3Gi' } }, { disk: 'ssd' }), aVolume('v2')];
  t.is(where(pod, aCluster({ claims: picky, volumes }))[0], NOTHING_TO_BIND, 'the small claim takes the only ssd');
});

test('a volume that is reserved for a claim is taken before all others, and by no other claim', (t) => {
  const reservedFor = (name: string) =>
    aVolume('reserved', { ...at('n1'), capacity: { storage: '9Gi' }, claimRef: { namespace: 'default', name } });
  const cluster = (name: string) =>
    aCluster({ claims: [aClaim('data')], volumes: [aVolume('free'), reservedFor(name)] });
  const pod = aPod('p', mounting('data'));
  t.deepEqual(where(pod, cluster('data')), ['', NOTHING_TO_BIND, NOTHING_TO_BIND]);
  t.deepEqual(where(pod, cluster('other')), ['', '', '']);
  t.is(where(pod, aCluster({ claims: [aClaim('data')], volumes: [reservedFor('other')] }))[0], NOTHING_TO_BIND);
});

test('a pod whose claims are missing, lost, going or not bound yet is refused before any node is looked at', (t) => {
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
  t.is(answer(aClaim('data', { volumeName: 'disk' }), volume), NOT_BOUND, 'named by its maker, not bound yet');
});

test('an ephemeral volume waits for the claim that is made for its pod alone', (t) => {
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

test('a second pod finds no node for a claim of mode ReadWriteOncePod, and any for one of mode ReadWriteOnce', (t) => {
  const cluster = (mode: string, nodeName?: string) => {
    const { claim, volume } = boundPair(aClaim('data', { accessModes: [mode] }), aVolume('disk'));
    return aCluster({ claims: [claim], volumes: [volume], pods: [aPod('first', mounting('data'), nodeName)] });
  };
  const pod = aPod('second', mounting('data'));
  t.deepEqual(where(pod, cluster('ReadWriteOncePod', 'n1')), [CLAIM_TAKEN, CLAIM_TAKEN, CLAIM_TAKEN]);
  t.deepEqual(where(pod, cluster('ReadWriteOncePod')), ['', '', ''], 'the first has no node yet');
  t.deepEqual(where(pod, cluster('ReadWriteOnce', 'n1')), ['', '', ''], 'attaching decides that, not scheduling');
});

test('pods on one node share a disk if all only read it, and one of AWS never', (t) => {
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

test('a node takes as many volumes of a driver as it says, each counted once', (t) => {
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
  t.is(where(aPod('p', mounting('a')), cluster(1, 'a'))[0], '', 'it is there already');
  t.is(where(aPod('p', mounting('a')), cluster(1, 'a', 'b'))[0], '', 'nothing is added');
  t.is(where(aPod('p', mounting('new')), cluster(1, 'a'))[0], TOO_MANY_VOLUMES, 'its class says whose it will be');
});

test('a volume with zone labels is for nodes of these zones, and for nodes that know no zones', (t) => {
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

test('storage by chance is now refused, now taken, and reaches each rule', (t) => {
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
