import test from 'ava';
import { csiDriver } from '../../../../../schemas/kinds/storage/csi-driver.js';
import { csiNode } from '../../../../../schemas/kinds/storage/csi-node.js';
import { csiStorageCapacity } from '../../../../../schemas/kinds/storage/csi-storage-capacity.js';
import { persistentVolume } from '../../../../../schemas/kinds/storage/persistent-volume.js';
import { persistentVolumeClaim } from '../../../../../schemas/kinds/storage/persistent-volume-claim.js';
import { storageClass } from '../../../../../schemas/kinds/storage/storage-class.js';
import { volumeAttachment } from '../../../../../schemas/kinds/storage/volume-attachment.js';
import { volumeAttributesClass } from '../../../../../schemas/kinds/storage/volume-attributes-class.js';
import { changed, created, NOW, problemsOf, reported } from '../problems.js';

const accessModes = ['ReadWriteOnce'];
const aVolume = (spec: object = {}) => ({
  spec: { accessModes, capacity: { storage: '1Gi' }, hostPath: { path: '/data' }, ...spec },
});
const aClaim = (spec: object = {}) => ({
  spec: { accessModes, resources: { requests: { storage: '1Gi' } }, ...spec },
});

test('a PersistentVolume starts as Pending, and lastPhaseTransitionTime tracks phase changes', (t) => {
  const { spec, status } = created(persistentVolume, aVolume());
  t.like(spec, { persistentVolumeReclaimPolicy: 'Retain', volumeMode: 'Filesystem', hostPath: { type: '' } });
  t.deepEqual(status, { phase: 'Pending', lastPhaseTransitionTime: '2026-01-01T00:05:00Z' });
  t.deepEqual(problemsOf(persistentVolume, aVolume()), []);
  const before = '2026-01-01T00:00:00Z';
  const waiting = {
    ...created(persistentVolume, aVolume()),
    status: { phase: 'Pending', lastPhaseTransitionTime: before },
  };
  const since = (now: object) => reported(persistentVolume, waiting, now).next.status.lastPhaseTransitionTime;
  t.is(since({ phase: 'Pending' }), before);
  t.is(since({ phase: 'Available' }), '2026-01-01T00:05:00Z');
  t.is(since({ phase: 'Available', lastPhaseTransitionTime: '2025-01-01T00:00:00Z' }), '2025-01-01T00:00:00Z');
});

test('a PersistentVolume needs access modes, a capacity and exactly one valid source', (t) => {
  t.deepEqual(problemsOf(persistentVolume, { spec: {} }), [
    'spec.accessModes: Required value',
    'spec.capacity: Required value',
    'spec.capacity: Unsupported value: {}: supported values: "storage"',
    'spec: Required value: must specify a volume type',
  ]);
  const odd = {
    local: { path: '/x' },
    hostPath: undefined,
    csi: {},
    accessModes: ['ReadWriteOncePod', ...accessModes],
  };
  t.deepEqual(problemsOf(persistentVolume, aVolume(odd)), [
    'spec.accessModes: Forbidden: may not use ReadWriteOncePod with other access modes',
    'spec.csi: Forbidden: may not specify more than 1 volume type',
    'spec.nodeAffinity: Required value: Local volume requires node affinity',
  ]);
  const csi = { driver: 'csi.example.test', volumeHandle: 'h', nodePublishSecretRef: { name: 's' } };
  t.deepEqual(problemsOf(persistentVolume, aVolume({ hostPath: undefined, csi })), [
    'spec.csi.nodePublishSecretRef.namespace: Required value',
  ]);
});

test('the source of a PersistentVolume is immutable, but its claimRef may be set', (t) => {
  const stored = created(persistentVolume, aVolume());
  const bound = changed(persistentVolume, stored, ({ spec }) => (spec.claimRef = { namespace: 'default', name: 'c' }));
  t.deepEqual(bound.problems, []);
  const moved = changed(persistentVolume, stored, ({ spec }) => (spec.hostPath.path = '/other'));
  t.regex(moved.problems.join(), /^spec\.persistentvolumesource: Forbidden: spec\.persistentvolumesource is immutable/);
  const { next } = reported(persistentVolume, bound.next, { phase: 'Bound' });
  t.deepEqual(persistentVolume.cells(next, NOW), [
    'x',
    '1Gi',
    'RWO',
    'Retain',
    'Bound',
    'default/c',
    '',
    '<unset>',
    '',
    '5m',
    'Filesystem',
  ]);
});

test('dataSource and dataSourceRef mirror each other, and an unsupported dataSource is dropped', (t) => {
  const source = { kind: 'PersistentVolumeClaim', name: 'old' };
  const { spec } = created(persistentVolumeClaim, aClaim({ dataSource: source }));
  t.deepEqual(spec.dataSourceRef, source);
  const odd = created(persistentVolumeClaim, aClaim({ dataSource: { apiGroup: 'x.test', kind: 'Odd', name: 'a' } }));
  t.is(odd.spec.dataSource, undefined);
  const ref = { apiGroup: 'x.test', kind: 'Odd', name: 'a' };
  t.deepEqual(created(persistentVolumeClaim, aClaim({ dataSourceRef: ref })).spec.dataSource, ref);
});

test('an invalid PersistentVolumeClaim is rejected with the Kubernetes errors', (t) => {
  t.deepEqual(problemsOf(persistentVolumeClaim, { spec: { accessModes: ['Odd'], storageClassName: 'A' } }), [
    'spec.accessModes: Unsupported value: "Odd": supported values: "ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"',
    'spec.resources[storage]: Required value',
    "spec.storageClassName: Invalid value: \"A\": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')",
  ]);
});

test('a claim gets its volumeName and class once, and can be expanded only while it is bound', (t) => {
  const stored = created(persistentVolumeClaim, aClaim());
  const grow = ({ spec }: any) => (spec.resources.requests.storage = '2Gi');
  const taken = changed(persistentVolumeClaim, stored, ({ spec }) => {
    spec.volumeName = 'pv';
    spec.storageClassName = 'fast';
  });
  t.deepEqual(taken.problems, []);
  t.regex(changed(persistentVolumeClaim, stored, grow).problems.join(), /^spec: Forbidden: spec is immutable after/);
  const status = { phase: 'Bound', capacity: { storage: '1Gi' }, accessModes };
  const { next: bound } = reported(persistentVolumeClaim, taken.next, status);
  t.deepEqual(changed(persistentVolumeClaim, bound, grow).problems, []);
  const shrink = ({ spec }: any) => (spec.resources.requests.storage = '512Mi');
  t.deepEqual(changed(persistentVolumeClaim, bound, shrink).problems, [
    'spec.resources.requests.storage: Forbidden: field can not be less than status.capacity',
  ]);
  t.regex(
    changed(persistentVolumeClaim, bound, ({ spec }) => (spec.volumeName = 'b')).problems.join(),
    /^spec: Forbidden/,
  );
  t.deepEqual(persistentVolumeClaim.cells(bound, NOW), [
    'x',
    'Bound',
    'pv',
    '1Gi',
    'RWO',
    'fast',
    '<unset>',
    '5m',
    'Filesystem',
  ]);
});

test('a StorageClass defaults to Immediate binding, and its provisioner is required and immutable', (t) => {
  const stored = created(
    storageClass,
    { provisioner: 'csi.example.test' },
    { annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  );
  t.deepEqual(storageClass.cells(stored, NOW), ['x (default)', 'csi.example.test', 'Delete', 'Immediate', false, '5m']);
  t.deepEqual(problemsOf(storageClass, { reclaimPolicy: 'Recycle' }), [
    'provisioner: Required value',
    'reclaimPolicy: Unsupported value: "Recycle": supported values: "Delete", "Retain"',
  ]);
  t.deepEqual(changed(storageClass, stored, (next) => (next.provisioner = 'other')).problems, [
    'provisioner: Invalid value: "other": field is immutable',
  ]);
  const topology = (key: string) => ({ matchLabelExpressions: [{ key, values: ['a'] }] });
  const allowedTopologies = [topology('failure-domain.beta.kubernetes.io/zone')];
  t.deepEqual(storageClass.warningsOf!({ allowedTopologies }), [
    'allowedTopologies[0].matchLabelExpressions[0].key: deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  ]);
});

test('the parameters of a VolumeAttributesClass are required and immutable', (t) => {
  t.deepEqual(problemsOf(volumeAttributesClass, { driverName: 'd' }), [
    'parameters: Required value: must contain at least one key/value pair',
  ]);
  const stored = created(volumeAttributesClass, { driverName: 'd', parameters: { a: '1' } });
  t.deepEqual(changed(volumeAttributesClass, stored, (next) => (next.parameters.a = '2')).problems, [
    'parameters: Forbidden: updates to parameters are forbidden.',
  ]);
});

test('a CSIDriver defaults to attachRequired and Persistent mode, and attachRequired is immutable', (t) => {
  const stored = created(csiDriver, {});
  t.deepEqual(csiDriver.cells(stored, NOW), ['x', true, false, false, '<unset>', false, 'Persistent', '5m']);
  t.deepEqual(problemsOf(csiDriver, { spec: { tokenRequests: [{ audience: 'a' }, { audience: 'a' }] } }), [
    'spec.tokenRequests[1].audience: Duplicate value: "a"',
  ]);
  t.deepEqual(changed(csiDriver, stored, ({ spec }) => (spec.attachRequired = false)).problems, [
    'spec.attachedRequired: Invalid value: false: field is immutable',
  ]);
});

test('the nodeID of a CSINode driver is immutable, but its allocatable count may change', (t) => {
  const driver = { name: 'csi.example.test', nodeID: 'n' };
  const stored = created(csiNode, { spec: { drivers: [driver] } });
  t.deepEqual(problemsOf(csiNode, { spec: { drivers: [driver, { ...driver, nodeID: '' }] } }), [
    'spec.drivers[1].nodeID: Required value',
    'spec.drivers[1].name: Duplicate value: "csi.example.test"',
  ]);
  const grown = changed(csiNode, stored, ({ spec }) => (spec.drivers[0].allocatable = { count: 5 }));
  t.deepEqual(grown.problems, []);
  const other = changed(csiNode, stored, ({ spec }) => (spec.drivers[0].nodeID = 'm'));
  t.regex(other.problems.join(), /^spec\.drivers: Invalid value: .*: field is immutable$/);
});

test('the capacity of a CSIStorageCapacity may change, but its storageClassName may not', (t) => {
  const stored = created(csiStorageCapacity, { storageClassName: 'fast', capacity: '1Gi' });
  t.deepEqual(csiStorageCapacity.cells(stored, NOW), ['x', 'fast', '1Gi']);
  t.deepEqual(changed(csiStorageCapacity, stored, (next) => (next.capacity = '2Gi')).problems, []);
  t.deepEqual(changed(csiStorageCapacity, stored, (next) => (next.storageClassName = 'slow')).problems, [
    'storageClassName: Invalid value: "slow": field is immutable',
  ]);
});

test('a VolumeAttachment needs exactly one source, its spec is immutable, and its status is writable', (t) => {
  const spec = { attacher: 'csi.example.test', nodeName: 'n', source: { persistentVolumeName: 'pv' } };
  const stored = created(volumeAttachment, { spec });
  t.deepEqual(problemsOf(volumeAttachment, { spec: { ...spec, source: {} } }), [
    'spec.source: Required value: must specify exactly one of inlineVolumeSpec and persistentVolumeName',
  ]);
  t.regex(
    changed(volumeAttachment, stored, (next) => (next.spec.nodeName = 'm')).problems.join(),
    /^spec: Invalid value: .*: field is immutable$/,
  );
  const { next } = reported(volumeAttachment, stored, { attached: true });
  t.deepEqual(volumeAttachment.cells(next, NOW), ['x', 'csi.example.test', 'pv', 'n', true, '5m']);
});
