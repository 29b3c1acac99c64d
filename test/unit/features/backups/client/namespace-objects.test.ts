import test from 'ava';
import { copyObjects, type Remarks } from '../../../../../features/backups/client/objects/copied-objects.js';
import { mergeNamespaceMetadata } from '../../../../../features/backups/client/objects/namespace-metadata.js';
import { isContent, nameOf, selectRestored } from '../../../../../features/backups/client/objects/restored-objects.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { anObject, aPod, mounting, ownedBy } from './backed-up-objects.js';

const template = { metadata: { labels: { app: 'a', 'batch.kubernetes.io/controller-uid': 'old' } }, spec: mounting() };
const aJob = (name: string, type: string, metadata?: object) =>
  anObject(
    'batch/v1 Job',
    name,
    { spec: { selector: {}, template }, status: { conditions: [{ type, status: 'True' }] } },
    metadata,
  );
const asSent = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

function copy(...objects: KubeObject[]): Remarks & { copies: KubeObject[] } {
  const remarks: Remarks = { notes: [], risks: [] };
  return { copies: copyObjects(objects, 'shop', 'test', remarks), ...remarks };
}

test('finished work, requests and derived objects are not restored, and workloads follow what they need', (t) => {
  const restored = selectRestored([
    anObject('ResourceQuota', 'quota'),
    anObject('example.com/v1 Database', 'db'),
    anObject('apps/v1 Deployment', 'web', { spec: { template } }),
    anObject('apps/v1 ReplicaSet', 'web-1', {}, ownedBy('Deployment', 'web')),
    aPod('web-1-a', [], {}, ownedBy('ReplicaSet', 'web-1')),
    { ...aPod('done', []), status: { phase: 'Succeeded' } },
    aJob('migrated', 'Complete'),
    aJob('failed', 'Failed'),
    aJob('nightly-1', 'Suspended', ownedBy('CronJob', 'nightly')),
    aJob('waiting', 'Suspended'),
    anObject('backup.troupe.dev/v1 VolumeTransfer', 'restore'),
    anObject('backup.troupe.dev/v1 BackupRun', 'run'),
    anObject('PersistentVolumeClaim', 'done-scratch', {}, ownedBy('Pod', 'done')),
    anObject('Secret', 'password', {}, ownedBy('Database', 'db')),
    anObject('Service', 'web', { spec: { selector: {}, clusterIP: '10.96.0.9', clusterIPs: ['10.96.0.9'] } }),
    anObject('Endpoints', 'web'),
    anObject('Endpoints', 'manual'),
    anObject('Namespace', 'shop'),
  ]);
  t.is(
    restored.map(nameOf).join(' '),
    'Namespace/shop Secret/password Service/web Endpoints/manual ResourceQuota/quota Deployment/web Job/waiting Database/db',
  );
  t.deepEqual(asSent(restored[2]!['spec']), { selector: {} });
  t.deepEqual(asSent(restored[6]!['spec']), { template: { ...template, metadata: { labels: { app: 'a' } } } });
});

test('what a new namespace `default` has is no content', (t) => {
  const has = (kind: string, name: string) => isContent(anObject(kind, name, {}, { namespace: 'default' }));
  t.false(has('Service', 'kubernetes') || has('ServiceAccount', 'default') || has('ConfigMap', 'kube-root-ca.crt'));
  t.true(has('Secret', 'kubernetes') && isContent(anObject('Service', 'kubernetes')));
});

test("a copy gets neither the original's traffic, nor its host paths, nor its Helm releases", (t) => {
  const bound = { template: { spec: mounting({ hostPath: { path: '/srv/db' } }) } };
  const { copies, notes } = copy(
    anObject('networking.k8s.io/v1 Ingress', 'web'),
    anObject('gateway.networking.k8s.io/v1 HTTPRoute', 'web'),
    anObject('helm.troupe.dev/v1 HelmChart', 'web'),
    anObject('Secret', 'sh.helm.release.v1.web.v1'),
    anObject('apps/v1 DaemonSet', 'agent', { spec: bound }),
    anObject('apps/v1 Deployment', 'db', { spec: { replicas: 1, ...bound } }),
    anObject('batch/v1 CronJob', 'invoices', { spec: {} }),
    anObject('Service', 'web', {
      spec: { type: 'LoadBalancer', loadBalancerIP: '192.0.2.1', ports: [{ port: 80, nodePort: 30_080 }] },
    }),
    aPod('proxy', [], { containers: [{ ports: [{ containerPort: 80, hostPort: 80 }] }] }),
  );
  t.deepEqual(asSent(copies.map(({ spec }) => spec)), [
    { replicas: 0, ...bound },
    { suspend: true },
    { type: 'ClusterIP', ports: [{ port: 80 }] },
    { containers: [{ ports: [{ containerPort: 80 }] }], volumes: [] },
  ]);
  t.is(notes.length, 9);
});

test('references to the original are rewritten, or need consent', (t) => {
  const subjects = (namespace: string) => [
    { name: 'app', namespace },
    { name: `system:serviceaccounts:${namespace}` },
    { name: 'ci', namespace: 'ci' },
  ];
  const { copies, risks } = copy(
    anObject('Namespace', 'shop', {}, { labels: { team: 'a', 'shared-network.troupe.dev/proxy': 'true' } }),
    anObject('rbac.authorization.k8s.io/v1 RoleBinding', 'app', { subjects: subjects('shop') }),
    anObject('Service', 'db', { spec: {} }, { annotations: { 'meta.helm.sh/release-namespace': 'shop' } }),
    anObject('Secret', 'url', { data: { url: btoa('postgres://db.shop.svc/') } }),
    anObject('example.com/v1 Bucket', 'uploads'),
  );
  t.deepEqual(copies[0]!.metadata.labels, { team: 'a' });
  t.deepEqual(copies[1]!['subjects'], subjects('test'));
  t.deepEqual(copies[2]!.metadata.annotations, { 'meta.helm.sh/release-namespace': 'test' });
  t.deepEqual(
    risks.map((line) => line.split(' ')[0]),
    ['Secret/url', 'Bucket/uploads'],
  );
});

test('what restricts a namespace precedes whatever makes pods or lets users in', (t) => {
  const restored = selectRestored([
    anObject('helm.troupe.dev/v1 HelmChart', 'chart'),
    anObject('batch/v1 Job', 'job', { spec: { template } }),
    aPod('bare', []),
    anObject('gateway.networking.k8s.io/v1 Gateway', 'gateway'),
    anObject('rbac.authorization.k8s.io/v1 RoleBinding', 'team'),
    anObject('ResourceQuota', 'quota'),
    anObject('LimitRange', 'limits'),
    anObject('networking.k8s.io/v1 NetworkPolicy', 'deny'),
    anObject('example.com/v1 AuthorizationPolicy', 'mesh'),
    anObject('PersistentVolumeClaim', 'data', { spec: {} }),
    anObject('Namespace', 'shop'),
  ]);
  t.is(
    restored.map(({ metadata }) => metadata.name).join(' '),
    'shop data limits deny mesh quota gateway team bare job chart',
  );
});

test('an existing namespace keeps its labels, and gets the stricter Pod Security level with its version', (t) => {
  const ENFORCE = 'pod-security.kubernetes.io/enforce';
  const pinned = { labels: { [ENFORCE]: 'baseline', [`${ENFORCE}-version`]: 'v1.20', pool: 'a' } };
  const strict = { labels: { [ENFORCE]: 'restricted', pool: 'b' } };
  const level = { [ENFORCE]: 'restricted', [`${ENFORCE}-version`]: null };
  t.deepEqual(mergeNamespaceMetadata(pinned, strict), { labels: { ...level, pool: 'a' }, annotations: {} });
  t.deepEqual(mergeNamespaceMetadata(strict, pinned), { labels: { ...level, pool: 'b' }, annotations: {} });
  t.like(mergeNamespaceMetadata({}, pinned), pinned);
});

test('a Helm record that names no writer is restored as such, and another keeps its writers', (t) => {
  const WRITERS = 'helm.troupe.dev/writers';
  const aRecord = (name: string, annotations?: object) =>
    ({ apiVersion: 'v1', kind: 'Secret', metadata: { name, labels: { owner: 'helm' }, annotations } }) as never;
  const restored = selectRestored([aRecord('old'), aRecord('new', { [WRITERS]: '[{"name":"jane","groups":[]}]' })]);
  t.deepEqual(
    restored.map(({ metadata }) => metadata.annotations?.[WRITERS]),
    ['[]', '[{"name":"jane","groups":[]}]'],
  );
});
