import test from 'ava';
import type { AccessAttributes, Authorizer } from '../../../../../gateway/access/authorizer.js';
import { authorizeImpersonation } from '../../../../../gateway/access/impersonation/impersonator.js';
import type { User } from '../../../../../gateway/access/user.js';

/** `impersonate:user-info authentication.k8s.io users bob`. */
const textOf = ({ verb, group, resource, subresource, namespace, name }: AccessAttributes): string => {
  const what = `${resource}${subresource ? `/${subresource}` : ''}`;
  return [
    verb,
    group.replace('authentication.k8s.io', 'auth'),
    what,
    `${namespace ? `${namespace}/` : ''}${name ?? ''}`,
  ]
    .filter(Boolean)
    .join(' ');
};

const AGENT: User = {
  name: 'system:serviceaccount:infra:agent',
  groups: [],
  extra: { 'authentication.kubernetes.io/node-name': ['a'], 'authentication.kubernetes.io/pod-name': ['x'] },
};

/** Lists the pods of `shop` with impersonation. Returns the resulting user, or the reason for the denial. */
async function as(wanted: Partial<User>, rights: readonly string[], requestor: User = { name: 'ann', groups: [] }) {
  const asked: string[] = [];
  const authorizer: Pick<Authorizer, 'authorize'> = {
    authorize: (attributes) => {
      asked.push(textOf(attributes));
      return { allowed: rights.includes(textOf(attributes)), reason: '' };
    },
  };
  const pods = { verb: 'list', group: '', version: 'v1', resource: 'pods', subresource: undefined, namespace: 'shop' };
  const request = { ...pods, name: undefined, user: requestor };
  try {
    const { user, constraint } = await authorizeImpersonation(
      { name: 'bob', groups: [], ...wanted },
      request,
      authorizer,
    );
    return { as: [user.name, ...user.groups].join(' '), by: constraint, asked };
  } catch (error) {
    return { why: (error as Error).message, asked };
  }
}

const ON_PODS = 'impersonate-on:user-info:list pods shop/';
const BE_BOB = 'impersonate:user-info auth users bob';

interface Case {
  readonly wanted?: Partial<User>;
  readonly rights: readonly string[];
  readonly by?: User;
  readonly expected: Awaited<ReturnType<typeof as>> | object;
}

const cases: Readonly<Record<string, Case>> = {
  'impersonation is allowed with both the identity and the action permission': {
    rights: [ON_PODS, BE_BOB],
    expected: { as: 'bob system:authenticated', by: 'impersonate:user-info' },
  },
  'the identity permission is not enough without the action permission': {
    rights: [BE_BOB],
    expected: {
      why: 'pods is forbidden: User "ann" cannot impersonate-on:user-info:list resource "pods" in API group "" in the namespace "shop"',
    },
  },
  'the action permission is not enough without the identity permission': {
    rights: [ON_PODS],
    expected: {
      why: 'users.authentication.k8s.io "bob" is forbidden: User "ann" cannot impersonate:user-info resource "users" in API group "authentication.k8s.io" at the cluster scope',
    },
  },
  'the legacy impersonate verb is enough': {
    rights: ['impersonate users bob'],
    expected: { as: 'bob system:authenticated', by: undefined },
  },
  'groups, a UID and extras need their own permissions': {
    wanted: { uid: '7', groups: ['dev'], extra: { 'a.io/b': ['c'] } },
    rights: [
      ON_PODS,
      BE_BOB,
      'impersonate:user-info auth uids 7',
      'impersonate:user-info auth groups dev',
      'impersonate:user-info auth userextras/a.io/b c',
    ],
    expected: { as: 'bob dev system:authenticated', by: 'impersonate:user-info' },
  },
  'one wildcard permission covers many groups': {
    wanted: { groups: ['a', 'b', 'c', 'd'] },
    rights: [ON_PODS, BE_BOB, 'impersonate:user-info auth groups *'],
    expected: { as: 'bob a b c d system:authenticated' },
  },
  'constrained impersonation never allows system:masters': {
    wanted: { groups: ['system:masters'] },
    rights: [ON_PODS, BE_BOB, 'impersonate:user-info auth groups system:masters'],
    expected: {
      why: 'groups.authentication.k8s.io "system:masters" is forbidden: User "ann" cannot impersonate:user-info resource "groups" in API group "authentication.k8s.io" at the cluster scope: impersonating the system:masters group is not allowed',
    },
  },
  'an impersonated service account gets its default groups': {
    wanted: { name: 'system:serviceaccount:shop:ci' },
    rights: [
      'impersonate-on:serviceaccount:list pods shop/',
      'impersonate:serviceaccount auth serviceaccounts shop/ci',
    ],
    expected: {
      as: 'system:serviceaccount:shop:ci system:serviceaccounts system:serviceaccounts:shop system:authenticated',
      by: 'impersonate:serviceaccount',
    },
  },
  'a service account with custom groups needs the legacy impersonate verb': {
    wanted: { name: 'system:serviceaccount:shop:ci', groups: ['dev'] },
    rights: ['impersonate serviceaccounts shop/ci', 'impersonate groups dev'],
    expected: { as: 'system:serviceaccount:shop:ci dev system:authenticated', by: undefined },
  },
  'an impersonated node is in system:nodes': {
    wanted: { name: 'system:node:b' },
    rights: ['impersonate-on:arbitrary-node:list pods shop/', 'impersonate:arbitrary-node auth nodes b'],
    expected: { as: 'system:node:b system:nodes system:authenticated', by: 'impersonate:arbitrary-node' },
  },
  'an agent may impersonate the node that it runs on': {
    wanted: { name: 'system:node:a' },
    by: AGENT,
    rights: ['impersonate-on:associated-node:list pods shop/', 'impersonate:associated-node auth nodes *'],
    expected: { as: 'system:node:a system:nodes system:authenticated', by: 'impersonate:associated-node' },
  },
  'an agent may not impersonate another node': {
    wanted: { name: 'system:node:b' },
    by: AGENT,
    rights: ['impersonate-on:associated-node:list pods shop/', 'impersonate:associated-node auth nodes *'],
    expected: {
      why: 'pods is forbidden: User "system:serviceaccount:infra:agent" cannot impersonate-on:arbitrary-node:list resource "pods" in API group "" in the namespace "shop"',
    },
  },
  'the impersonated anonymous user is in system:unauthenticated': {
    wanted: { name: 'system:anonymous' },
    rights: [ON_PODS, 'impersonate:user-info auth users system:anonymous'],
    expected: { as: 'system:anonymous system:unauthenticated' },
  },
  'an extra key without a domain prefix is rejected': {
    wanted: { extra: { scopes: ['c'] } },
    rights: [ON_PODS, BE_BOB],
    expected: {
      why: 'userextras.authentication.k8s.io is forbidden: User "ann" cannot impersonate:user-info resource "userextras" in API group "authentication.k8s.io" at the cluster scope: impersonating an invalid key in extra is not allowed: extra.key: Invalid value: "scopes": must be a domain-prefixed path (such as "acme.io/foo")',
    },
  },
};

for (const [title, { wanted = {}, rights, by, expected }] of Object.entries(cases))
  test(title, async (t) => t.like(await as(wanted, rights, by), expected));
