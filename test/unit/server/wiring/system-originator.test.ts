import test from 'ava';
import { systemOriginator } from '../../../../server/wiring/system-originator.js';
import { defaultRoles } from '../../../../schemas/kinds/access/default-roles.js';
import { RbacStage } from '../../../harness/stage/rbac-stage.js';

const certificates = { group: 'certificates.k8s.io', resource: 'signers', name: 'kubernetes.io/kubelet-serving' };
const roles = { group: 'rbac.authorization.k8s.io', resource: 'clusterroles', name: 'view' };
const secret = { group: '', resource: 'secrets', namespace: 'shop', name: 'login' };

type Asked = Parameters<RbacStage['allows']>[1];

/** A component, a request that it is allowed and a request that it is denied. */
const cases: readonly (readonly [string, Asked, Asked])[] = [
  ['certificate-controller', { ...certificates, verb: 'sign' }, { ...certificates, verb: 'approve' }],
  ['clusterrole-aggregation-controller', { ...roles, verb: 'escalate' }, { ...secret, verb: 'get' }],
  ['taint-eviction-controller', { ...secret, resource: 'pods', verb: 'delete' }, { ...secret, verb: 'get' }],
  [
    'service-cidr-controller',
    { group: 'networking.k8s.io', resource: 'servicecidrs', name: 'kubernetes', verb: 'update' },
    { ...secret, verb: 'get' },
  ],
  [
    'bootstrap-signer',
    { ...secret, namespace: 'kube-system', name: 'bootstrap-token-abcdef', verb: 'delete' },
    { ...secret, verb: 'get' },
  ],
  ['tokens-controller', { ...secret, verb: 'update' }, { ...secret, resource: 'pods', verb: 'delete' }],
  ['folder-provisioner', { ...secret, resource: 'persistentvolumes', verb: 'create' }, { ...secret, verb: 'get' }],
  ['auctioneer', { ...secret, resource: 'pods', verb: 'delete' }, { ...secret, verb: 'get' }],
];

for (const [component, may, mayNot] of cases)
  test(`${component} has only the permissions of its Kubernetes role`, async (t) => {
    const stage = await RbacStage.with(...(defaultRoles() as never[]));
    const { username: name, groups } = systemOriginator(component);
    t.false(groups.includes('system:masters'));
    t.true(stage.allows({ name, groups }, may));
    t.false(stage.allows({ name, groups }, mayNot));
  });

test('the API server itself needs no role, since it creates the default roles', (t) => {
  for (const component of ['bootstrap', 'gateway'])
    t.like(systemOriginator(component), {
      username: 'system:apiserver',
      groups: ['system:masters', 'system:authenticated'],
    });
});
