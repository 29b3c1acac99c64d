import test from 'ava';
import { keyOf } from '../../../../schemas/meta/object.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';
import { aCertificateRequest } from '../../../harness/fixtures/certificate-request.js';
import { startStage } from '../../../harness/stage/stage.js';

const ANNA = { username: 'anna', groups: ['staff'], extra: { from: ['vpn'] }, class: 'user' } as const;

test('a CSR records the requesting user, overriding the identity in its spec', async (t) => {
  const { controlPlane } = await startStage();
  const draft = {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { name: 'anna' },
    spec: {
      request: aCertificateRequest('anna'),
      signerName: 'kubernetes.io/kube-apiserver-client',
      usages: ['client auth'],
      username: 'admin',
      groups: ['system:masters'],
      uid: '0',
    },
  };
  const client = controlPlane.clientFor('gateway').as(ANNA);
  const { stored } = await client.create('certificatesigningrequests.certificates.k8s.io', draft);
  const { username, groups, uid, extra } = stored.object['spec'];
  t.deepEqual(
    { username, groups, uid, extra },
    { username: 'anna', groups: ['staff'], uid: undefined, extra: ANNA.extra },
  );
  controlPlane.stop();
});

const type = 'resourceclaims.resource.k8s.io';
const LABELLED = { 'resource.kubernetes.io/admin-access': 'true' };
const aClaim = (namespace: string, adminAccess: boolean) => ({
  apiVersion: 'resource.k8s.io/v1',
  kind: 'ResourceClaim',
  metadata: { name: 'gpu', namespace },
  spec: { devices: { requests: [{ name: 'one', exactly: { deviceClassName: 'gpu', adminAccess } }] } },
});
const result = { request: 'one', driver: 'gpu.example.com', pool: 'p', device: 'd' };

test('admin access to devices is allowed only in namespaces with the admin-access label', async (t) => {
  const { controlPlane } = await startStage();
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'admins', labels: LABELLED } };
  await controlPlane.ensure([namespace]);
  const client = controlPlane.clientFor('gateway').as({ ...ANNA, groups: ['system:masters'] });
  const refused = await t.throwsAsync(client.create(type, aClaim('default', true)));
  t.is(
    refused?.message,
    'ResourceClaim.resource.k8s.io "gpu" is invalid: spec.devices.requests[0].adminAccess: Forbidden: admin access to devices requires the `resource.kubernetes.io/admin-access: true` label on the containing namespace',
  );
  await t.notThrowsAsync(client.create(type, aClaim('admins', true)));
  await client.create(type, aClaim('default', false));
  const allocate = (adminAccess: boolean) => ({
    patchType: 'merge' as const,
    patch: { status: { allocation: { devices: { results: [{ ...result, ...(adminAccess && { adminAccess }) }] } } } },
    target: 'status' as const,
  });
  const key = keyOf('default', 'gpu');
  await t.throwsAsync(client.patch(type, key, allocate(true)), {
    message: /status.allocation.devices.results\[0\].adminAccess: Forbidden/,
  });
  const { stored } = await client.patch(type, key, allocate(false));
  t.deepEqual(stored.object['status'].allocation.devices.results, [result]);
  controlPlane.stop();
});

test('a new PVC gets the default class and its protection finalizer, and a new PV gets its finalizer', async (t) => {
  const api = await ApiStage.start(t, { controllers: [] });
  const aClass = (name: string, isDefault: string) => ({
    metadata: { name, annotations: { 'storageclass.kubernetes.io/is-default-class': isDefault } },
    provisioner: 'csi.example.com',
  });
  for (const storageClass of [aClass('other', 'false'), aClass('standard', 'true')])
    await api.ok('POST', '/apis/storage.k8s.io/v1/storageclasses', storageClass);
  const claim = (name: string, more: object) => {
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...more };
    return api.ok('POST', '/api/v1/namespaces/default/persistentvolumeclaims', { metadata: { name }, spec });
  };
  const claims = [
    await claim('a', {}),
    await claim('b', { storageClassName: '' }),
    await claim('c', { storageClassName: 'other' }),
  ];
  t.deepEqual(
    claims.map(({ metadata, spec }) => [metadata.finalizers, spec.storageClassName]),
    ['standard', '', 'other'].map((name) => [['kubernetes.io/pvc-protection'], name]),
  );
  const owned = JSON.stringify(claims[0].metadata.managedFields);
  t.regex(owned, /f:accessModes/);
  t.notRegex(owned, /f:finalizers|f:storageClassName/);
  const volume = await api.ok('POST', '/api/v1/persistentvolumes', {
    metadata: { name: 'v', finalizers: ['example.com/own'] },
    spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, hostPath: { path: '/tmp' } },
  });
  t.deepEqual(volume.metadata.finalizers, ['example.com/own', 'kubernetes.io/pv-protection']);
});

test('a PVC can be expanded only if its StorageClass allows it', async (t) => {
  const api = await ApiStage.start(t, { controllers: [] });
  for (const [name, allowVolumeExpansion] of [
    ['fixed', false],
    ['elastic', true],
  ] as const)
    await api.ok('POST', '/apis/storage.k8s.io/v1/storageclasses', {
      metadata: { name },
      provisioner: 'csi.example.com',
      allowVolumeExpansion,
    });
  const claims = '/api/v1/namespaces/default/persistentvolumeclaims';
  const patch = (name: string, body: object) =>
    api.request('PATCH', name, body, { 'content-type': 'application/merge-patch+json' });
  const sized = (storage: string) => ({ spec: { resources: { requests: { storage } } } });
  for (const storageClassName of ['fixed', 'elastic', 'gone', '']) {
    const name = storageClassName || 'none';
    const spec = { accessModes: ['ReadWriteOnce'], storageClassName, volumeName: 'v', ...sized('1Gi').spec };
    await api.ok('POST', claims, { metadata: { name }, spec });
    await patch(`${claims}/${name}/status`, { status: { phase: 'Bound', capacity: { storage: '1Gi' } } });
    const grown = await patch(`${claims}/${name}`, sized('2Gi'));
    if (name === 'elastic') t.is(grown.body.spec.resources.requests.storage, '2Gi');
    else {
      t.is(grown.status, 403);
      t.is(
        grown.body.message,
        `persistentvolumeclaims "${name}" is forbidden: only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize`,
      );
    }
    t.is((await patch(`${claims}/${name}`, sized('much'))).status, 422);
    const operations = [
      { op: 'remove', path: '/metadata/managedFields' },
      { op: 'replace', path: '/spec/resources/requests/storage', value: '9Gi' },
    ];
    const type = { 'content-type': 'application/json-patch+json' };
    const { status } = await api.request('PATCH', `${claims}/${name}`, operations, type);
    t.is(status, name === 'elastic' ? 200 : 403);
    t.is((await patch(`${claims}/${name}`, { metadata: { labels: { a: 'b' } } })).status, 200);
  }
});
