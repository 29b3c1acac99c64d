import test from 'ava';
import { ObjectLookup } from '../../../../runtime/writes/object-lookup.js';
import type { Operation } from '../../../../runtime/writes/admission-plugin.js';
import { nodeRestriction } from '../../../../admission/plugins/node-restriction.js';
import { kinds } from '../../../../schemas/kind-registry.js';
import { aCertificateRequest } from '../../../harness/fixtures/certificate-request.js';
import { FakeCache } from '../../../harness/stage/gateway-fakes.js';

const NODE_A = { username: 'system:node:a', groups: ['system:nodes'], class: 'user' } as const;

const meta = (name: string, more: object = {}) => ({ metadata: { name, uid: `${name}-uid`, ...more } });
const pod = (name: string, nodeName: string, more: object = {}) => ({
  ...meta(name, { namespace: 'shop' }),
  spec: { nodeName, containers: [] },
  ...more,
});
const running = pod('near', 'a', {
  spec: {
    nodeName: 'a',
    serviceAccountName: 'seller',
    volumes: [
      { name: 'identity', projected: { sources: [{ podCertificate: { signerName: 'example.com/pods' } }] } },
      { name: 'token', projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } },
      { name: 'vault', projected: { sources: [{ serviceAccountToken: { path: 'token', audience: 'vault' } }] } },
      { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
    ],
  },
});
const stored: Readonly<Record<string, readonly object[]>> = {
  pods: [running, pod('far', 'b')],
  nodes: [meta('a')],
  serviceaccounts: [meta('seller', { namespace: 'shop' })],
  persistentvolumeclaims: [{ ...meta('data', { namespace: 'shop' }), spec: { volumeName: 'disk' } }],
  persistentvolumes: [{ ...meta('disk'), spec: { csi: { driver: 'disks' } } }],
  'csidrivers.storage.k8s.io': [{ ...meta('disks'), spec: { tokenRequests: [{ audience: 'disks' }] } }],
};

function start() {
  const cacheOf = (type: string) => {
    const cache = new FakeCache();
    for (const object of stored[type] ?? []) cache.put(object as never);
    return Object.assign(cache, { fresh: async () => {} });
  };
  const known = new ObjectLookup({ loaded: cacheOf, of: async (type: string) => cacheOf(type) } as never);
  return nodeRestriction(known, {
    authorize: ({ verb, resource }) => ({
      allowed: verb === 'request-serviceaccounts-token-audience' && resource === 'granted',
      reason: '',
    }),
  });
}

/** `what` is a type with an optional subresource, followed by a space and the key. */
type Write = readonly [Operation, what: string, objects?: { object?: object; oldObject?: object }];
type Case = readonly [title: string, write: Write, why: string | undefined];

/** The reason why the write by node a is denied, or undefined if it is allowed. */
async function whyNot(...[operation, what, objects = {}]: Write) {
  const [whole = '', key = ''] = what.split(' ');
  const [type = '', subresource = ''] = whole.split('/');
  const definition = kinds.find((kind) => kind.type === type)!;
  const plugIn = start();
  if (!plugIn.handles({ definition, operation, subresource })) return undefined;
  const request = { definition, operation, subresource, key, originator: NODE_A, ...objects };
  try {
    await plugIn.change!(request as never, 1);
    return undefined;
  } catch (error) {
    return (error as Error).message.replace(/^.* is forbidden: /, '');
  }
}

const owner = { apiVersion: 'v1', kind: 'Node', name: 'a', uid: 'a-uid', controller: true };
const mirror = (spec: object = {}, ownerReferences: readonly object[] = [owner], annotations = {}) => ({
  metadata: {
    name: 'm',
    namespace: 'shop',
    ownerReferences,
    annotations: { 'kubernetes.io/config.mirror': 'x', ...annotations },
  },
  spec: { nodeName: 'a', containers: [], ...spec },
});
const volumes = (source: object) => ({ volumes: [{ name: 'v', ...source }] });
const labelled = (labels: object, spec: object = {}) => ({ ...meta('a', { labels }), spec });
const token = (boundObjectRef?: object, audiences?: readonly string[]) => ({
  object: { spec: { boundObjectRef, audiences } },
});
const ofPod = (name: string, uid = `${name}-uid`, audiences: readonly string[] = []) =>
  token({ apiVersion: 'v1', kind: 'Pod', name, uid }, audiences);
const forAudience = (...audiences: readonly string[]) => ofPod('near', 'near-uid', audiences);
const podCertificate = (spec: object): Write => {
  const ofNear = { podName: 'near', podUID: 'near-uid', serviceAccountName: 'seller', serviceAccountUID: 'seller-uid' };
  const object = { spec: { signerName: 'example.com/pods', nodeName: 'a', nodeUID: 'a-uid', ...ofNear, ...spec } };
  return ['CREATE', 'podcertificaterequests.certificates.k8s.io shop/r', { object }];
};
const certificate = (name: string) => ({
  object: {
    ...meta('c'),
    spec: {
      signerName: 'kubernetes.io/kube-apiserver-client-kubelet',
      request: aCertificateRequest(name, { groups: ['system:nodes'] }),
    },
  },
});

const SHOULD_OWN = 'node "a" can only create pods with an owner reference set to itself';
const TOKEN = 'serviceaccounts/token shop/seller';
const CLAIM = 'persistentvolumeclaims/status shop/data';
const LEASE = 'leases.coordination.k8s.io';
const SLICE = 'resourceslices.resource.k8s.io s';
const CSR = 'certificatesigningrequests.certificates.k8s.io c';
const claim = (status: object, labels = {}) => ({ ...meta('data', { labels }), spec: {}, status });

const cases: readonly Case[] = [
  ['a mirror pod', ['CREATE', 'pods shop/m', { object: mirror() }], undefined],
  [
    'a pod without the mirror annotation',
    ['CREATE', 'pods shop/x', { object: pod('x', 'a') }],
    'pod does not have "kubernetes.io/config.mirror" annotation, node "a" can only create mirror pods',
  ],
  [
    'a mirror pod on another node',
    ['CREATE', 'pods shop/m', { object: mirror({ nodeName: 'b' }) }],
    'node "a" can only create pods with spec.nodeName set to itself',
  ],
  ['a mirror pod without an owner', ['CREATE', 'pods shop/m', { object: mirror({}, []) }], SHOULD_OWN],
  [
    'a mirror pod owned by node b',
    ['CREATE', 'pods shop/m', { object: mirror({}, [{ ...owner, name: 'b' }]) }],
    SHOULD_OWN,
  ],
  [
    'a mirror pod with two owners',
    ['CREATE', 'pods shop/m', { object: mirror({}, [owner, owner]) }],
    'node "a" can only create pods with a single owner reference set to itself',
  ],
  [
    'a mirror pod whose owner is not its controller',
    ['CREATE', 'pods shop/m', { object: mirror({}, [{ ...owner, controller: false }]) }],
    'node "a" can only create pods with a controller owner reference set to itself',
  ],
  [
    'a mirror pod with blockOwnerDeletion',
    ['CREATE', 'pods shop/m', { object: mirror({}, [{ ...owner, blockOwnerDeletion: true }]) }],
    'node "a" must not set blockOwnerDeletion on an owner reference',
  ],
  [
    'a mirror pod owned by an old node UID',
    ['CREATE', 'pods shop/m', { object: mirror({}, [{ ...owner, uid: 'old' }]) }],
    'node a UID mismatch: expected old got a-uid',
  ],
  ...(
    [
      [{ serviceAccountName: 'seller' }, 'serviceaccounts'],
      [{ imagePullSecrets: [{ name: 's' }] }, 'secrets'],
      [{ containers: [{ name: 'c', envFrom: [{ configMapRef: { name: 's' } }] }] }, 'configmaps'],
      [{ resourceClaims: [{ name: 'gpu' }] }, 'resourceclaims'],
      [volumes({ persistentVolumeClaim: { claimName: 'data' } }), 'persistentvolumeclaims'],
      [volumes({ csi: { driver: 'd' } }), 'csidrivers (via CSI volumes)'],
      [
        volumes({ projected: { sources: [{ serviceAccountToken: { path: 't' } }] } }),
        'serviceaccounts (via projected volumes)',
      ],
    ] as const
  ).map(
    ([spec, what]): Case => [
      `a mirror pod that references ${what}`,
      ['CREATE', 'pods shop/m', { object: mirror(spec) }],
      `node "a" can not create pods that reference ${what}`,
    ],
  ),
  [
    'a mirror pod with an emptyDir',
    ['CREATE', 'pods shop/m', { object: mirror(volumes({ emptyDir: {} })) }],
    undefined,
  ],
  ['the deletion of its pod', ['DELETE', 'pods shop/near', { oldObject: pod('near', 'a') }], undefined],
  [
    'the deletion of a pod on another node',
    ['DELETE', 'pods shop/far', { oldObject: pod('far', 'b') }],
    'node "a" can only delete pods with spec.nodeName set to itself',
  ],
  [
    'an update of its pod',
    ['UPDATE', 'pods shop/near', { object: pod('near', 'a') }],
    'unexpected operation "UPDATE", node "a" can only create and delete mirror pods',
  ],
  [
    'a binding',
    ['CREATE', 'pods/binding shop/near'],
    "unexpected pod subresource \"binding\", only 'status' and 'eviction' are allowed",
  ],
  [
    'the status of its pod',
    ['UPDATE', 'pods/status shop/near', { object: pod('near', 'a', { status: {} }), oldObject: pod('near', 'a') }],
    undefined,
  ],
  [
    'the status of a pod on another node',
    ['UPDATE', 'pods/status shop/far', { object: pod('far', 'b'), oldObject: pod('far', 'b') }],
    'node "a" can only update pod status for pods with spec.nodeName set to itself',
  ],
  [
    'labels through the pod status',
    [
      'UPDATE',
      'pods/status shop/near',
      { object: { ...pod('near', 'a'), ...meta('near', { labels: { a: 'b' } }) }, oldObject: pod('near', 'a') },
    ],
    'node "a" cannot update labels through pod status',
  ],
  [
    'resourceClaimStatuses through the pod status',
    [
      'UPDATE',
      'pods/status shop/near',
      {
        object: pod('near', 'a', { status: { resourceClaimStatuses: [{ name: 'gpu', resourceClaimName: 'other' }] } }),
        oldObject: pod('near', 'a'),
      },
    ],
    'node "a" cannot update resource claim statues',
  ],
  ['the eviction of its pod', ['CREATE', 'pods/eviction shop/near'], undefined],
  [
    'the eviction of a pod on another node',
    ['CREATE', 'pods/eviction shop/far'],
    'node a can only evict pods with spec.nodeName set to itself',
  ],
  ['the eviction of a missing pod', ['CREATE', 'pods/eviction shop/gone'], 'pods "gone" not found'],
  ['another node', ['UPDATE', 'nodes b', { object: meta('b') }], 'node "a" is not allowed to modify node "b"'],
  [
    'labels that a kubelet may set',
    [
      'CREATE',
      'nodes a',
      { object: labelled({ 'kubernetes.io/hostname': 'a', 'kubelet.kubernetes.io/x': '', mine: '' }) },
    ],
    undefined,
  ],
  [
    'the labels of sites and ingress proxies',
    ['CREATE', 'nodes a', { object: labelled({ 'troupe.dev/site': 'shop', 'troupe.dev/edge': '' }) }],
    'node "a" is not allowed to set the following labels: troupe.dev/edge, troupe.dev/site',
  ],
  [
    'restricted node labels',
    [
      'CREATE',
      'nodes a',
      { object: labelled({ 'x.node-restriction.kubernetes.io/y': '', 'node-role.kubernetes.io/control-plane': '' }) },
    ],
    'node "a" is not allowed to set the following labels: node-role.kubernetes.io/control-plane, x.node-restriction.kubernetes.io/y',
  ],
  [
    'the removal of a restricted node label',
    ['UPDATE', 'nodes a', { object: labelled({}), oldObject: labelled({ 'example.k8s.io/x': '' }) }],
    'is not allowed to modify labels: example.k8s.io/x',
  ],
  [
    'its taints',
    ['UPDATE', 'nodes a', { object: labelled({}), oldObject: labelled({}, { taints: [{ key: 'full' }] }) }],
    'node "a" is not allowed to modify taints',
  ],
  [
    'its ownerReferences',
    ['UPDATE', 'nodes a', { object: meta('a', { ownerReferences: [owner] }), oldObject: meta('a') }],
    'node "a" is not allowed to modify ownerReferences',
  ],
  [
    'the capacity in a PVC status',
    ['UPDATE', CLAIM, { object: claim({ capacity: { storage: '1Gi' } }), oldObject: claim({}) }],
    undefined,
  ],
  [
    'labels through a PVC status',
    ['UPDATE', CLAIM, { object: claim({}, { a: 'b' }), oldObject: claim({}) }],
    'node "a" is not allowed to update fields other than status.quantity and status.conditions',
  ],
  ['a PVC outside its status', ['UPDATE', 'persistentvolumeclaims shop/data'], 'may only update PVC status'],
  ['a token for its pod', ['CREATE', TOKEN, ofPod('near')], undefined],
  ['a token for an audience in a projected volume of the pod', ['CREATE', TOKEN, forAudience('vault')], undefined],
  ['a token for the audience of a CSI driver that the pod uses', ['CREATE', TOKEN, forAudience('disks')], undefined],
  ['a token for an audience that RBAC allows', ['CREATE', TOKEN, forAudience('granted')], undefined],
  [
    'a token for any other audience',
    ['CREATE', TOKEN, forAudience('bank')],
    'audience "bank" not found in pod spec volume, system:node:a is not authorized to request tokens for this audience',
  ],
  [
    'a token for two audiences',
    ['CREATE', TOKEN, forAudience('vault', 'disks')],
    'node may only request 0 or 1 audiences',
  ],
  ['a token that is not bound to a pod', ['CREATE', TOKEN, token()], 'node requested token not bound to a pod'],
  [
    'a token bound to a pod without a UID',
    ['CREATE', TOKEN, ofPod('near', '')],
    'node requested token with a pod binding without a uid',
  ],
  [
    'a token bound to an old pod UID',
    ['CREATE', TOKEN, ofPod('near', 'old')],
    'the UID in the bound object reference (old) does not match the UID in record. The object might have been deleted and then recreated',
  ],
  [
    'a token for a pod on another node',
    ['CREATE', TOKEN, ofPod('far')],
    'node requested token bound to a pod scheduled on a different node',
  ],
  ['its lease', ['CREATE', `${LEASE} kube-node-lease/a`], undefined],
  [
    'the lease of another node',
    ['CREATE', `${LEASE} kube-node-lease/b`],
    'can only access node lease with the same name as the requesting node',
  ],
  [
    'a lease in another namespace',
    ['CREATE', `${LEASE} shop/a`],
    'can only access leases in the "kube-node-lease" system namespace',
  ],
  [
    'the CSINode of another node',
    ['CREATE', 'csinodes.storage.k8s.io b'],
    'can only access CSINode with the same name as the requesting node',
  ],
  ['its ResourceSlice', ['CREATE', SLICE, { object: { spec: { nodeName: 'a' } } }], undefined],
  [
    'the deletion of a ResourceSlice of another node',
    ['DELETE', SLICE, { oldObject: { spec: { nodeName: 'b' } } }],
    'can only delete ResourceSlice with the same NodeName as the requesting node',
  ],
  ['a CSR for itself', ['CREATE', CSR, certificate('system:node:a')], undefined],
  [
    'a CSR for another node',
    ['CREATE', CSR, certificate('system:node:b')],
    'can only create a node CSR with CN=system:node:a',
  ],
  ['a certificate for its pod', podCertificate({}), undefined],
  [
    'a pod certificate as another node',
    podCertificate({ nodeName: 'b' }),
    'PodCertificateRequest.Spec.NodeName="b", which is not the requesting node "a"',
  ],
  [
    "a certificate for another node's pod",
    podCertificate({ podName: 'far', podUID: 'far-uid' }),
    'pod "shop/far" is not running on node "a" named in the PodCertificateRequest',
  ],
  [
    'a pod certificate for another service account',
    podCertificate({ serviceAccountName: 'admin' }),
    'PodCertificateRequest for pod "shop/near" contains serviceAccountName ("admin") that differs from running pod ("seller")',
  ],
  [
    'a pod certificate of another signer',
    podCertificate({ signerName: 'example.com/other' }),
    'pod "shop/near" does not mount a podCertificate projected volume for signer "example.com/other"',
  ],
  ['a ConfigMap, which is left to authorization', ['CREATE', 'configmaps shop/x'], undefined],
];

for (const [title, write, why] of cases)
  test(`a write by node a (${title}) is ${why === undefined ? 'let in' : 'refused'}`, async (t) => {
    t.is(await whyNot(...write), why);
  });

test('NodeRestriction applies only to node users', (t) => {
  const plugIn = start();
  t.true(plugIn.isFor!(NODE_A));
  t.false(plugIn.isFor!({ ...NODE_A, class: 'system' }));
  t.false(plugIn.isFor!({ ...NODE_A, groups: [] }));
  t.false(plugIn.isFor!({ ...NODE_A, username: 'jane' }));
});
