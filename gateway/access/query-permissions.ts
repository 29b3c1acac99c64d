/**
 * The permissions that Troupe's own paths below `/troupe/v1` stand for. Audit policies, priority and fairness, and
 * impersonation treat such a request as one for that resource. The handlers are in node-queries/query-routes.ts.
 */
import type { Query } from '../query.js';
import type { AccessAttributes } from './authorizer.js';

export type Permission = Pick<AccessAttributes, 'verb' | 'group' | 'version' | 'resource' | 'subresource'>;

const core = (verb: string, resource: string, subresource?: string): Permission => ({
  verb,
  group: '',
  version: 'v1',
  resource,
  subresource,
});

/** What `kubectl top` needs. */
const metrics = (resource: string): Permission => ({
  verb: 'list',
  group: 'metrics.k8s.io',
  version: 'v1beta1',
  resource,
  subresource: undefined,
});

function logPermission(query: Query): Permission {
  const source = query.get('source');
  if (source === 'events') return core('list', 'events');
  return core('get', source === 'system' ? 'nodes' : 'pods', 'log');
}

const listVerb = (query: Query): string => (query.boolean('watch') ? 'watch' : 'list');

const windowPermission = (query: Query): Permission => ({
  verb: listVerb(query),
  group: query.get('group'),
  version: query.get('version') || 'v1',
  resource: query.get('resource'),
  subresource: undefined,
});

const RULES_REVIEW: Permission = { ...core('create', 'selfsubjectrulesreviews'), group: 'authorization.k8s.io' };

const ofHosts = (verb: string, resource: string): Permission => ({ ...core(verb, resource), group: 'troupe.dev' });

/** Keyed by method and path. */
export const queryPermissions = {
  'GET /troupe/v1/hosts': (query: Query) => ofHosts(listVerb(query), 'hosts'),
  'GET /troupe/v1/actors': (query: Query) => ofHosts(query.has('address') ? 'get' : listVerb(query), 'actors'),
  'GET /troupe/v1/faults': () => ofHosts('list', 'faults'),
  'POST /troupe/v1/faults': () => ofHosts('create', 'faults'),
  'DELETE /troupe/v1/faults': () => ofHosts('deletecollection', 'faults'),
  'POST /troupe/v1/pod-faults': () => ({ ...core('create', 'podfaults'), group: 'troupe.dev' }),
  'DELETE /troupe/v1/pod-faults': () => ({ ...core('delete', 'podfaults'), group: 'troupe.dev' }),
  'GET /troupe/v1/logs': logPermission,
  'DELETE /troupe/v1/logs': () => core('delete', 'nodes', 'log'),
  'GET /troupe/v1/deleted-volumes': () => core('list', 'persistentvolumeclaims'),
  'POST /troupe/v1/deleted-volumes': () => core('create', 'persistentvolumes'),
  'DELETE /troupe/v1/deleted-volumes': () => core('delete', 'persistentvolumes'),
  'GET /troupe/v1/volume-usage': () => core('list', 'persistentvolumeclaims'),
  'GET /troupe/v1/window': windowPermission,
  'GET /troupe/v1/node-sums': (query) => core(listVerb(query), 'pods'),
  'GET /troupe/v1/namespaces': () => RULES_REVIEW,
  'GET /troupe/v1/problems': () => core('list', 'pods'),
  'GET /troupe/v1/machines': () => ({ ...core('list', 'machines'), group: 'troupe.dev' }),
  'GET /troupe/v1/findings': () => ({ ...core('list', 'findings'), group: 'troupe.dev' }),
  'GET /troupe/v1/history/pods': () => metrics('pods'),
  'GET /troupe/v1/history/nodes': () => metrics('nodes'),
} satisfies Record<string, (query: Query) => Permission>;

export type QueryRoute = keyof typeof queryPermissions;

export function findQueryRoute(method: string, path: string): QueryRoute | undefined {
  const key = `${method} ${path}`;
  return Object.hasOwn(queryPermissions, key) ? (key as QueryRoute) : undefined;
}
