/** Derives a request's authorization attributes from its method and URL alone, whether or not the resource exists. */
import { FEDERATION_NAMESPACE, MULTICLUSTER_GROUP } from '../../schemas/federation/cluster-profile.js';
import { Query } from '../query.js';
import { parseResourcePath, type ResourcePath } from '../resource-path.js';
import { selectedName } from '../selection.js';
import type { AccessAttributes } from './authorizer.js';
import { findQueryRoute, queryPermissions } from './query-permissions.js';
import type { User } from './user.js';
import { verbName } from './verb-name.js';

/** Fallback verbs, by method, for requests that no resource supports. */
const OTHER_VERBS: Readonly<Record<string, string>> = { POST: 'create', PUT: 'update', PATCH: 'patch' };

/** Returns '' for a method that has no resource verb. */
function verbOf(method: string, path: ResourcePath, query: Query): string {
  if (method === 'OPTIONS') return '';
  return verbName(method === 'HEAD' ? 'GET' : method, path, query) ?? OTHER_VERBS[method] ?? '';
}

export function resourceAttributes(user: User, method: string, path: ResourcePath, query: Query): AccessAttributes {
  const { group, version, resource, subresource } = path;
  const verb = verbOf(method, path, query);
  // A selector for one name makes a list or watch a request for that name, so that `resourceNames` can allow it.
  const isListed = verb === 'list' || verb === 'watch';
  const [fieldSelector, labelSelector] =
    isListed || verb === 'deletecollection' ? [query.get('fieldSelector'), query.get('labelSelector')] : [];
  const name = path.name ?? (isListed && fieldSelector ? selectedName(fieldSelector) : undefined);
  // A namespace counts as being inside itself, so a Role in it can grant access to it.
  const namespace = path.namespace ?? (resource === 'namespaces' && group === '' ? path.name : undefined);
  return { user, verb, group, version, resource, subresource, namespace, name, fieldSelector, labelSelector };
}

export const pathAttributes = (user: User, method: string, path: string): AccessAttributes => ({
  user,
  verb: method.toLowerCase(),
  group: '',
  version: '',
  resource: '',
  subresource: undefined,
  namespace: undefined,
  name: undefined,
  path,
});

/** Returns the member of a federation to which a path or target below `/clusters/NAME` is proxied. */
export const proxiedMemberOf = (target: string): string | undefined =>
  target.startsWith('/clusters/') ? /^\/clusters\/([^/?]+)/.exec(target)?.[1] : undefined;

const PROXY_VERBS: Readonly<Record<string, string>> = { ...OTHER_VERBS, GET: 'get', HEAD: 'get', DELETE: 'delete' };

function memberProxyAttributes(user: User, method: string, name: string): AccessAttributes {
  const resource = {
    group: MULTICLUSTER_GROUP,
    version: 'v1alpha1',
    resource: 'clusterprofiles',
    subresource: 'proxy',
  };
  return { user, verb: PROXY_VERBS[method] ?? '', ...resource, namespace: FEDERATION_NAMESPACE, name };
}

/** Returns the attributes of a resource or non-resource request, depending on the path. */
export function requestAttributes(user: User, method: string, path: string, queryText: string): AccessAttributes {
  const resourcePath = parseResourcePath(path);
  if (resourcePath) return resourceAttributes(user, method, resourcePath, new Query(queryText));
  const member = proxiedMemberOf(path);
  if (member !== undefined) return memberProxyAttributes(user, method, member);
  const route = findQueryRoute(method, path);
  if (!route) return pathAttributes(user, method, path);
  const query = new Query(queryText);
  const permission = queryPermissions[route](query);
  const namespace = permission.resource === 'nodes' ? undefined : query.get('namespace') || undefined;
  return { user, ...permission, namespace, name: undefined };
}
