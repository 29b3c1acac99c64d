import test from 'ava';
import type { AccessAttributes } from '../../../../../gateway/access/authorizer.js';
import { LazyNodeAuthorizer } from '../../../../../gateway/access/node/lazy-node-authorizer.js';
import { LiveViews } from '../../../../../runtime/views/live-views.js';
import { FakeCache } from '../../../../harness/stage/gateway-fakes.js';
import { pinnedCaches } from '../../../../harness/stage/pinned-caches.js';

const shop = (kind: string, name: string, more: object) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'shop', uid: name, resourceVersion: '1', creationTimestamp: '' },
  ...more,
});
const cluster = (kind: string, name: string, spec: object) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, uid: name, resourceVersion: '1', creationTimestamp: '' },
  spec,
});

const web = shop('Pod', 'web', {
  spec: {
    nodeName: 'a',
    serviceAccountName: 'seller',
    imagePullSecrets: [{ name: 'registry' }],
    resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpus' }],
    containers: [
      {
        name: 'main',
        env: [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'key', key: 'k' } } }],
        envFrom: [{ configMapRef: { name: 'settings' } }],
      },
    ],
    volumes: [
      { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
      { name: 'scratch', ephemeral: { volumeClaimTemplate: {} } },
      { name: 'inline', csi: { driver: 'd', nodePublishSecretRef: { name: 'inline' } } },
    ],
  },
  status: { resourceClaimStatuses: [{ name: 'gpu', resourceClaimName: 'web-gpu' }] },
});
const far = shop('Pod', 'far', {
  spec: { nodeName: 'b', containers: [], volumes: [{ name: 's', secret: { secretName: 'far' } }] },
});
const mirror = shop('Pod', 'mirror', {
  spec: { nodeName: 'a', containers: [], volumes: [{ name: 's', secret: { secretName: 'stolen' } }] },
});
const waiting = shop('Pod', 'waiting', {
  spec: { containers: [], volumes: [{ name: 's', secret: { secretName: 'waiting' } }] },
});
const volume = (name: string, claim: string, secret: string) =>
  cluster('PersistentVolume', name, {
    claimRef: { namespace: 'shop', name: claim },
    csi: {
      nodeStageSecretRef: { namespace: 'storage', name: secret },
      controllerPublishSecretRef: { namespace: 'storage', name: 'controller' },
    },
  });

const stored: Readonly<Record<string, readonly object[]>> = {
  pods: [
    web,
    far,
    { ...mirror, metadata: { ...mirror.metadata, annotations: { 'kubernetes.io/config.mirror': 'x' } } },
    waiting,
  ],
  persistentvolumes: [volume('pv-data', 'data', 'disk'), volume('pv-other', 'other', 'other-disk')],
  'volumeattachments.storage.k8s.io': [cluster('VolumeAttachment', 'at-a', { nodeName: 'a' })],
  'resourceslices.resource.k8s.io': [cluster('ResourceSlice', 'of-a', { nodeName: 'a' })],
};

function start() {
  const loaded: string[] = [];
  const of = async (type: string) => {
    loaded.push(type);
    const cache = new FakeCache();
    for (const object of stored[type] ?? []) {
      const entry = cache.put(object as never);
      Object.assign(entry, { fields: { 'spec.nodeName': entry.object['spec'].nodeName ?? '' } });
    }
    return cache;
  };
  const authorizer = new LazyNodeAuthorizer();
  authorizer.follow(new LiveViews(pinnedCaches({ of, loaded: () => undefined })));
  return { authorizer, loaded };
}

const nodeA = { name: 'system:node:a', groups: ['system:nodes', 'system:authenticated'] };

/**
 * Parses a request such as `get secrets shop/key`. An API group precedes a colon (`list apps:deployments`), and a
 * subresource follows a slash (`patch pods/status shop/web`).
 */
function asked(line: string, user = nodeA): AccessAttributes {
  const [verb = '', what = '', place = '', fieldSelector] = line.split(' ');
  const [group = '', whole = ''] = what.includes(':') ? what.split(':') : ['', what];
  const [resource = '', subresource] = whole.split('/');
  const [namespace, name] = place.includes('/') ? place.split('/') : [undefined, place];
  const where = { namespace: namespace || undefined, name: name || undefined };
  return { user, verb, group, version: 'v1', resource, subresource, ...where, fieldSelector };
}

const ALLOWED = '';
const UNRELATED = "no relationship found between node 'a' and this object";
const LEASE = 'coordination.k8s.io:leases';
const CSI = 'storage.k8s.io:csinodes';
const SLICE = 'resource.k8s.io:resourceslices';

const cases: readonly (readonly [string, string | undefined])[] = [
  ['get secrets shop/key', ALLOWED],
  ['get secrets shop/registry', ALLOWED],
  ['get secrets shop/inline', ALLOWED],
  ['watch secrets shop/key', ALLOWED],
  ['list secrets shop/', 'No Object name found'],
  ['list secrets', 'can only read namespaced object of this type'],
  ['get secrets other/key', UNRELATED],
  ['get secrets shop/far', UNRELATED],
  ['get secrets shop/stolen', UNRELATED],
  ['get secrets shop/waiting', UNRELATED],
  ['update secrets shop/key', 'can only read resources of this type'],
  ['get secrets/more shop/key', 'cannot read subresource'],
  ['get secrets storage/disk', ALLOWED],
  ['get secrets storage/controller', UNRELATED],
  ['get secrets storage/other-disk', UNRELATED],
  ['get configmaps shop/settings', ALLOWED],
  ['get configmaps shop/key', UNRELATED],
  ['get persistentvolumeclaims shop/data', ALLOWED],
  ['get persistentvolumeclaims shop/web-scratch', ALLOWED],
  ['get persistentvolumeclaims shop/other', UNRELATED],
  ['list persistentvolumeclaims shop/data', 'can only get individual resources of this type'],
  ['update persistentvolumeclaims/status shop/data', ALLOWED],
  ['update persistentvolumeclaims/status shop/other', UNRELATED],
  ['get persistentvolumeclaims/status shop/data', 'can only get/update/patch this type'],
  ['get persistentvolumes pv-data', ALLOWED],
  ['get persistentvolumes pv-other', UNRELATED],
  ['get persistentvolumes/status pv-data', 'cannot get subresource'],
  ['get resource.k8s.io:resourceclaims shop/web-gpu', ALLOWED],
  ['get resource.k8s.io:resourceclaims shop/gpus', UNRELATED],
  ['get storage.k8s.io:volumeattachments at-a', ALLOWED],
  ['get storage.k8s.io:volumeattachments at-b', UNRELATED],
  ['create serviceaccounts/token shop/seller', ALLOWED],
  ['create serviceaccounts/token shop/admin', UNRELATED],
  ['create serviceaccounts shop/seller', 'can only create token subresource of serviceaccount'],
  ['list serviceaccounts shop/', 'can only create tokens for individual service accounts'],
  ['get serviceaccounts shop/seller', ALLOWED],
  ['get serviceaccounts shop/admin', UNRELATED],
  [`update ${LEASE} kube-node-lease/a`, ALLOWED],
  [`create ${LEASE} kube-node-lease/`, ALLOWED],
  [`update ${LEASE} kube-node-lease/b`, 'can only access node lease with the same name as the requesting node'],
  [`update ${LEASE} shop/a`, 'can only access leases in the "kube-node-lease" system namespace'],
  [`list ${LEASE} kube-node-lease/a`, 'can only get, create, update, patch, or delete a node lease'],
  [`patch ${CSI} a`, ALLOWED],
  [`patch ${CSI} b`, 'can only access CSINode with the same name as the requesting node'],
  [`list ${CSI} a`, 'can only get, create, update, patch, or delete a CSINode'],
  [`get ${CSI}/status a`, 'cannot authorize CSINode subresources'],
  [`create ${SLICE}`, ALLOWED],
  [`delete ${SLICE} of-a`, ALLOWED],
  [`delete ${SLICE} of-b`, UNRELATED],
  [`list ${SLICE}  spec.nodeName=a`, ALLOWED],
  [
    `list ${SLICE}  spec.nodeName=b`,
    'can only list/watch/deletecollection resourceslices with nodeName field selector',
  ],
  [
    `impersonate ${SLICE} of-a`,
    /* not a resource verb */ 'only the following verbs are allowed for a ResourceSlice: get, watch, list, create, update, patch, delete, deletecollection',
  ],
  ['get nodes a', ALLOWED],
  ['get nodes b', "node 'a' cannot read 'b', only its own Node object"],
  ['list nodes', "node 'a' cannot read all nodes, only its own Node object"],
  ['patch nodes/status a', ALLOWED],
  ['create nodes', ALLOWED],
  ['delete nodes a', undefined],
  ['get nodes/proxy a', undefined],
  ['get pods shop/web', ALLOWED],
  ['get pods shop/mirror', ALLOWED],
  ['get pods shop/far', UNRELATED],
  ['list pods  spec.nodeName=a', ALLOWED],
  ['watch pods  status.phase=Running,spec.nodeName=a', ALLOWED],
  ['list pods  spec.nodeName!=a', 'can only list/watch pods with spec.nodeName field selector'],
  ['list pods  spec.nodeName=b', 'can only list/watch pods with spec.nodeName field selector'],
  ['list pods', 'can only list/watch pods with spec.nodeName field selector'],
  ['watch pods shop/web', ALLOWED],
  ['create pods shop/', ALLOWED],
  ['delete pods shop/far', ALLOWED],
  ['update pods shop/web', undefined],
  ['patch pods/status shop/web', ALLOWED],
  ['create pods/eviction shop/web', ALLOWED],
  ['create pods/exec shop/web', undefined],
  ['list services', ALLOWED],
  ['create certificates.k8s.io:certificatesigningrequests', ALLOWED],
  ['create events shop/', ALLOWED],
  ['list apps:deployments', undefined],
  ['create pods/binding shop/web', undefined],
];

for (const [line, expected] of cases)
  test(`node a: ${line} → ${expected === ALLOWED ? 'allowed' : (expected ?? 'no opinion')}`, async (t) => {
    const decision = await start().authorizer.authorize(asked(line));
    t.deepEqual(decision, { allowed: expected === ALLOWED, reason: expected ?? '' });
  });

test('a user that is not a node gets no opinion, and no cache is loaded', async (t) => {
  const { authorizer, loaded } = start();
  const silent = { allowed: false, reason: '' };
  for (const user of [
    { name: 'jane', groups: ['system:nodes'] },
    { name: 'system:node:a', groups: ['system:authenticated'] },
  ]) {
    t.deepEqual(await authorizer.authorize(asked('get secrets shop/key', user)), silent);
    t.false(authorizer.rulesFor(user).incomplete);
  }
  const nobody = { name: 'system:node:', groups: ['system:nodes'] };
  const why = 'unknown node for user "system:node:"';
  t.deepEqual(await authorizer.authorize(asked('get secrets shop/key', nobody)), { allowed: false, reason: why });
  t.true(authorizer.rulesFor(nodeA).incomplete);
  t.deepEqual(loaded, []);
});

test('node requests are authorized synchronously once the caches they need are loaded', async (t) => {
  const { authorizer, loaded } = start();
  await authorizer.authorize(asked('get secrets storage/disk'));
  t.deepEqual(loaded, ['pods', 'persistentvolumes']);
  t.deepEqual(authorizer.authorize(asked('get secrets shop/key')), { allowed: true, reason: '' });
  t.is(loaded.length, 2);
});
