/** Generates roles, bindings and requests from so few values that they often match. */
import type { ModelObject, ModelRequest, ModelRule, ModelSubject } from './rbac-model.js';

type Pick = (below: number) => number;

const NAMESPACES = ['a', 'b'];
const NAMES = ['x', 'y'];
const ROLES = ['r', 's', 't'];
const VERBS = ['get', 'list', 'create'];
const PATHS = ['/healthz', '/healthz/etcd', '/api'];
const GROUPS = ['dev', 'ops', 'system:authenticated'];
const USERS = ['jane', 'system:serviceaccount:a:x', 'system:serviceaccount:b:x', 'system:serviceaccount:a:y'];

const oneOf = <T>(pick: Pick, values: readonly T[]): T => values[pick(values.length)]!;
const isOften = (pick: Pick, percent: number): boolean => pick(100) < percent;
const many = <T>(pick: Pick, max: number, make: () => T): T[] => Array.from({ length: 1 + pick(max) }, make);
const some = <T>(pick: Pick, values: readonly T[]): T[] => [...new Set(many(pick, 2, () => oneOf(pick, values)))];

export function anyRule(pick: Pick, isNamespaced = false): ModelRule {
  const verbs = some(pick, [...VERBS, '*']);
  if (!isNamespaced && isOften(pick, 25)) {
    return { verbs, nonResourceURLs: some(pick, [...PATHS, '/healthz/*', '/health*', '*']) };
  }
  const resources = some(pick, ['pods', 'pods/log', 'pods/*', 'jobs', 'jobs/scale', '*/scale', '*/log', '*']);
  const rule = { verbs, apiGroups: some(pick, ['', 'batch', '*']), resources };
  return isOften(pick, 30) ? { ...rule, resourceNames: some(pick, NAMES) } : rule;
}

export const anyRules = (pick: Pick, isNamespaced = false): ModelRule[] =>
  many(pick, 4, () => anyRule(pick, isNamespaced));

function anySubject(pick: Pick, isNamespaced: boolean): ModelSubject {
  if (isOften(pick, 30)) return { kind: 'User', name: oneOf(pick, USERS) };
  if (isOften(pick, 40)) return { kind: 'Group', name: oneOf(pick, GROUPS) };
  const account = { kind: 'ServiceAccount', name: oneOf(pick, NAMES) };
  return isNamespaced && isOften(pick, 50) ? account : { ...account, namespace: oneOf(pick, NAMESPACES) };
}

/** Returns a role, or a binding whose role may not exist. */
export function anyRbacObject(pick: Pick): ModelObject {
  const isNamespaced = isOften(pick, 60);
  const metadata = { name: oneOf(pick, ROLES), ...(isNamespaced ? { namespace: oneOf(pick, NAMESPACES) } : {}) };
  const prefix = isNamespaced ? '' : 'Cluster';
  if (isOften(pick, 50)) return { kind: `${prefix}Role`, metadata, rules: anyRules(pick, isNamespaced) };
  const roleRef = { kind: isNamespaced && isOften(pick, 50) ? 'Role' : 'ClusterRole', name: oneOf(pick, ROLES) };
  const subjects = many(pick, 4, () => anySubject(pick, isNamespaced));
  return { kind: `${prefix}RoleBinding`, metadata, roleRef, subjects };
}

export const idOf = ({ kind, metadata: { namespace, name } }: ModelObject): string =>
  `${kind} ${namespace ?? ''}/${name}`;

export function anyRbacObjects(pick: Pick, count: number): ModelObject[] {
  const objects = Array.from({ length: count }, () => anyRbacObject(pick));
  return [...new Map(objects.map((object) => [idOf(object), object])).values()];
}

export const anyUsers = (pick: Pick) => USERS.map((name) => ({ name, groups: some(pick, GROUPS) }));

export function anyAccess(pick: Pick): Omit<ModelRequest, 'user' | 'groups'> {
  const verb = oneOf(pick, VERBS);
  if (isOften(pick, 15)) return { verb, group: '', resource: '', path: oneOf(pick, PATHS) };
  return {
    verb,
    group: oneOf(pick, ['', 'batch']),
    resource: oneOf(pick, ['pods', 'jobs']),
    subresource: oneOf(pick, [undefined, 'log', 'scale']),
    namespace: oneOf(pick, [undefined, ...NAMESPACES]),
    name: oneOf(pick, [undefined, ...NAMES]),
  };
}
