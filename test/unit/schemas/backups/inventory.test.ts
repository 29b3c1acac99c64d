import test from 'ava';
import { hostPathUidOf, isHostPathRecord, recordNameOf } from '../../../../schemas/backups/host-paths.js';
import { type InventorySource, takeInventory } from '../../../../schemas/backups/inventory.js';
import { dns1123Subdomain } from '../../../../schemas/meta/names.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { anObject, mounting, ownedBy } from '../../features/backups/client/backed-up-objects.js';

const [INCLUDE, ACCEPT] = ['backup.troupe.dev/include', 'backup.troupe.dev/accept-gap'];
const STATE = '/srv/shop/state';
const policy = { spec: { targetId: 'one' } };

const inventoryOf = (source: Partial<InventorySource>) =>
  takeInventory({ claims: [], records: [], volumes: [], workloads: [], namespaces: [], policy, ...source });
const statesOf = (source: Partial<InventorySource>) => inventoryOf(source).map(({ name, state }) => `${name} ${state}`);

function aService(paths: string[], annotations: object = {}, nodeName = 'a'): KubeObject {
  const spec = { ...mounting(...paths.map((path) => ({ hostPath: { path } }))), nodeName };
  const metadata = {
    labels: { 'stack.troupe.dev/name': 'shop' },
    annotations: { 'stack.troupe.dev/project-directory': '/srv/shop', ...annotations },
  };
  return anObject('apps/v1 Deployment', 'db', { spec: { replicas: 0, template: { spec } } }, metadata);
}

function aRecord(result: string): KubeObject {
  const claimUid = hostPathUidOf(STATE, 'a');
  const snapshots = [{ targetId: 'one', time: '2026-01-01T00:00:00Z', bytes: 5, hostPath: STATE, node: 'a', claimUid }];
  return anObject('VolumeBackup', recordNameOf(STATE), { status: { result, claimUid, snapshots } });
}

test("only a stack's bind mounts in its project directory are included by default", (t) => {
  const workloads = [aService([STATE, '/srv/shop/', '/srv/shop2', '/var/run/app', '/etc/localtime'])];
  t.deepEqual(statesOf({ workloads }), [`${STATE} Pending`, '/srv/shop Pending', '/srv/shop2 Uncovered']);
});

test('annotations include a path and accept a gap by either path, and a mistyped one is reported', (t) => {
  const annotations = { [INCLUDE]: '/v1, /typo', [ACCEPT]: `${STATE}/` };
  t.deepEqual(statesOf({ workloads: [aService([STATE, '/a', '/b'], annotations)] }), [
    `${STATE} Accepted`,
    '/a Pending',
    '/b Uncovered',
    '/typo Uncovered',
  ]);
});

test("a namespace's * accepts the gaps, but does not end the backups of what is included", (t) => {
  const namespaces = [anObject('Namespace', 'shop', {}, { annotations: { [ACCEPT]: '*' } })];
  t.deepEqual(statesOf({ workloads: [aService([STATE, '/b'])], namespaces }), [`${STATE} Pending`, '/b Accepted']);
});

test('a host path is covered only by a snapshot from its own node in the current target', (t) => {
  const [workloads, records] = [[aService([STATE])], [aRecord('BackedUp')]];
  t.like(inventoryOf({ workloads, records })[0], { state: 'Covered', last: { bytes: 5 } });
  t.like(inventoryOf({ workloads, records: [aRecord('Failed')] })[0], { state: 'Failed', last: { bytes: 5 } });
  t.like(inventoryOf({ workloads: [aService([STATE], {}, 'b')], records })[0], { state: 'Pending', last: undefined });
  t.is(inventoryOf({ workloads, records, policy: { spec: { targetId: 'two' } } })[0]!.state, 'Pending');
  t.is(inventoryOf({ workloads, records, policy: null })[0]!.state, 'Uncovered');
});

test('a host path that pods mount on two nodes is not covered', (t) => {
  const spec = { ...mounting({ hostPath: { path: STATE } }), nodeName: 'b' };
  const workloads = [aService([STATE]), anObject('Pod', 'db-1', { spec }, ownedBy('ReplicaSet', 'db'))];
  t.deepEqual(statesOf({ workloads, records: [aRecord('BackedUp')] }), [`${STATE} Uncovered`]);
});

test("a mirror pod, an old ReplicaSet and the cluster's node services add nothing", (t) => {
  const spec = mounting({ hostPath: { path: '/etc/cron.d' } });
  const annotations = { 'kubernetes.io/config.mirror': 'x', [INCLUDE]: '/etc/cron.d' };
  const workloads = [
    anObject('Pod', 'forged', { spec }, { annotations }),
    anObject('apps/v1 ReplicaSet', 'old', { spec: { template: { spec } } }, ownedBy('Deployment', 'db')),
    anObject('apps/v1 DaemonSet', 'cni', { spec: { template: { spec } } }, { namespace: 'kube-system' }),
  ];
  t.deepEqual(statesOf({ workloads }), []);
});

test('a claim on NFS and an image that is never pulled are uncovered before any backup has run', (t) => {
  const claims = [anObject('PersistentVolumeClaim', 'files', { spec: { volumeName: 'nas' } })];
  const claimRef = { uid: claims[0]!.metadata.uid };
  const volumes = [anObject('PersistentVolume', 'nas', { spec: { nfs: {}, claimRef } })];
  const spec = { containers: [{ image: 'web:1a2b', imagePullPolicy: 'Never' }] };
  const workloads = [anObject('Pod', 'web', { spec })];
  t.deepEqual(statesOf({ claims, volumes, workloads }), ['files Uncovered', 'web:1a2b Uncovered']);
  const accepting = [anObject('Pod', 'web', { spec }, { annotations: { [ACCEPT]: 'web' } })];
  t.deepEqual(statesOf({ workloads: accepting }), ['web:1a2b Accepted']);
});

test('the VolumeBackup of any path has a valid name, which is recognized', (t) => {
  for (const path of ['/a', '/Ünï cödé/_', '/…', `/${'x-'.repeat(200)}`, `/a/${'b'.repeat(39)}`]) {
    t.deepEqual(dns1123Subdomain(recordNameOf(path)), []);
    t.true(isHostPathRecord(recordNameOf(path)));
  }
});

test('the hub does not promise to back up a federated claim', (t) => {
  const labels = { 'troupe.dev/federated': 'true' };
  const claims = [
    anObject('PersistentVolumeClaim', 'sent', { spec: {} }),
    anObject('PersistentVolumeClaim', 'kept', { spec: {} }, { annotations: { 'troupe.dev/hub-only': 'true' } }),
  ];
  const statesIn = (metadata: object) =>
    statesOf({ claims, namespaces: [anObject('Namespace', 'shop', {}, metadata)] });
  t.deepEqual(statesIn({}), ['sent Empty', 'kept Empty']);
  t.deepEqual(statesIn({ labels }), ['sent Uncovered', 'kept Empty']);
  t.deepEqual(statesIn({ labels, annotations: { [ACCEPT]: '*' } }), ['sent Accepted', 'kept Empty']);
});
