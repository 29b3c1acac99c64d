/** Builds the default RBAC roles and bindings of every cluster. */
import type { IPolicyRule, ISubject } from '../../api/rbac-v1.js';
import { deepEqual } from '../../meta/deep-equal.js';
import type { NewObject } from '../core/bootstrap-objects.js';
import { CONTROLLER_ROLES } from './controller-role-table.js';
import { CLUSTER_BINDINGS, CLUSTER_ROLES, NAMESPACE_BINDINGS, NAMESPACE_ROLES } from './default-role-table.js';
import { OWN_CONTROLLER_ROLES, OWN_NAMESPACE_BINDINGS, OWN_NAMESPACE_ROLES } from './own-role-table.js';
import { RBAC_GROUP } from './role.js';

interface RoleEntry {
  readonly name: string;
  /** The aggregated roles that this role contributes to. */
  readonly aggregatesTo: readonly string[];
  /** If this is an aggregated role, the name by which it selects its members. */
  readonly aggregates: string | undefined;
  readonly rules: readonly IPolicyRule[];
}

const VERBS: Readonly<Record<string, string>> = {
  read: 'get,list,watch',
  write: 'create,delete,deletecollection,patch,update',
  manage: 'create,delete,deletecollection,get,list,patch,update,watch',
};
const RECORD_EVENTS = 'create,patch,update ,events.k8s.io:events';
const AGGREGATE = 'rbac.authorization.k8s.io/aggregate-to-';

function ruleOf(line: string): IPolicyRule {
  const [verb = '', what = ''] = (line === 'record events' ? RECORD_EVENTS : line).split(' ');
  const verbs = (VERBS[verb] ?? verb).split(',');
  const [, groups, resources = '', names] = /^([^:/]*):([^[]*)(?:\[(.*)\])?$/.exec(what) ?? [];
  if (groups === undefined) return { verbs, nonResourceURLs: what.split(',') };
  const rule = { verbs, apiGroups: groups.split(','), resources: resources.split(',') };
  return names === undefined ? rule : { ...rule, resourceNames: names.split(',') };
}

const linesOf = (table: string) => table.split('\n').filter((line) => line !== '');

function rolesOf(table: string): RoleEntry[] {
  return table
    .trim()
    .split(/\n(?! )/)
    .map((text) => {
      const [head = '', ...rules] = text.split('\n');
      const [name = '', ...marks] = head.split(' ');
      const marked = (mark: string) => marks.filter((word) => word.startsWith(mark)).map((word) => word.slice(1));
      return {
        name,
        aggregatesTo: marked('+'),
        aggregates: marked('<')[0],
        rules: rules.map((line) => ruleOf(line.trim())),
      };
    });
}

const apiVersion = `${RBAC_GROUP}/v1`;

/** Setting this annotation to "false" stops a default role or binding from being updated. */
export const AUTO_UPDATE = 'rbac.authorization.kubernetes.io/autoupdate';

const metadataOf = (name: string, parts: readonly string[] = []) => ({
  name,
  annotations: { [AUTO_UPDATE]: 'true' },
  labels: {
    'kubernetes.io/bootstrapping': 'rbac-defaults',
    ...Object.fromEntries(parts.map((part) => [`${AGGREGATE}${part}`, 'true'])),
  },
});

/** Collects the rules of an aggregated role's members, without duplicates. */
function aggregateRules(whole: string, roles: readonly RoleEntry[]): IPolicyRule[] {
  const rules: IPolicyRule[] = [];
  for (const role of roles.filter(({ aggregatesTo }) => aggregatesTo.includes(whole))) {
    for (const rule of role.aggregates ? aggregateRules(role.aggregates, roles) : role.rules) {
      if (!rules.some((other) => deepEqual(rule, other))) rules.push(rule);
    }
  }
  return rules;
}

function clusterRole({ name, aggregatesTo, aggregates, rules }: RoleEntry, all: readonly RoleEntry[]): NewObject {
  const role = { apiVersion, kind: 'ClusterRole', metadata: metadataOf(name, aggregatesTo) };
  if (!aggregates) return { ...role, rules };
  const clusterRoleSelectors = [{ matchLabels: { [`${AGGREGATE}${aggregates}`]: 'true' } }];
  return { ...role, aggregationRule: { clusterRoleSelectors }, rules: aggregateRules(aggregates, all) };
}

function subjectOf(text: string): ISubject {
  const at = text.indexOf(':');
  const name = text.slice(at + 1);
  if (text.startsWith('account:')) return { kind: 'ServiceAccount', name, namespace: 'kube-system' };
  return { apiGroup: RBAC_GROUP, kind: text.startsWith('group:') ? 'Group' : 'User', name };
}

function bindingOf(kind: 'Role' | 'ClusterRole', line: string): NewObject {
  const [head = '', ...subjects] = line.split(' ');
  const [, namespace, role = '', name = role] = /^(?:([^/]*)\/)?([^[]*)(?:\[(.*)\])?$/.exec(head) ?? [];
  return {
    apiVersion,
    kind: `${kind}Binding`,
    metadata: { ...metadataOf(name), ...(namespace ? { namespace } : {}) },
    roleRef: { apiGroup: RBAC_GROUP, kind, name: role },
    ...(subjects.length > 0 ? { subjects: subjects.map(subjectOf) } : {}),
  };
}

/** Returns the rules of a default ClusterRole that is not aggregated. */
export const rulesOfRole = (wanted: string): readonly IPolicyRule[] =>
  rolesOf(CLUSTER_ROLES).find(({ name }) => name === wanted)?.rules ?? [];

/** The namespaces of the returned objects must be created first. */
export function defaultRoles(): readonly NewObject[] {
  const roles = rolesOf(CLUSTER_ROLES);
  const controllers = [CONTROLLER_ROLES, OWN_CONTROLLER_ROLES]
    .flatMap(rolesOf)
    .map((role) => ({ ...role, name: `system:controller:${role.name}` }));
  const ofNamespaces = [NAMESPACE_ROLES, OWN_NAMESPACE_ROLES].flatMap(rolesOf).map(({ name: path, rules }) => {
    const [namespace = '', name = ''] = path.split('/');
    return { apiVersion, kind: 'Role', metadata: { ...metadataOf(name), namespace }, rules };
  });
  return [
    ...[...roles, ...controllers].map((role) => clusterRole(role, roles)),
    ...linesOf(CLUSTER_BINDINGS).map((line) => bindingOf('ClusterRole', line)),
    ...controllers.map(({ name }) => bindingOf('ClusterRole', `${name} account:${name.split(':')[2]}`)),
    ...ofNamespaces,
    ...[NAMESPACE_BINDINGS, OWN_NAMESPACE_BINDINGS].flatMap(linesOf).map((line) => bindingOf('Role', line)),
  ];
}
