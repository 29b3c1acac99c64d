/** Determines the namespaces in which a user may list a resource. Nothing outside of them is shown or counted. */
import type { ResourceCache } from '../../../runtime/views/resource-cache.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { RBAC_GROUP } from '../../../schemas/kinds/access/role.js';
import type { QueryScope } from '../../../schemas/windows/window.js';
import type { AccessAttributes, AccessDecision } from '../../../gateway/access/authorizer.js';
import { denialError } from '../../../gateway/access/denial-error.js';
import type { QueryCall } from '../../../gateway/node-queries/query-call.js';
import type { Query } from '../../../gateway/query.js';
import type { GatewayDependencies } from '../../../gateway/resource-call.js';

const NAMESPACES_MAX = 100;
const NAMESPACES_PER_TURN = 200;
const ACCESS_TYPES = [
  ...['roles', 'clusterroles', 'rolebindings', 'clusterrolebindings'].map((plural) => `${plural}.${RBAC_GROUP}`),
  'namespaces',
];

/** The caches whose changes can change a scope. Authorizers have loaded those that they depend on. */
export const accessCaches = ({ caches }: GatewayDependencies): ResourceCache[] =>
  ACCESS_TYPES.flatMap((type) => caches.loaded(type) ?? []);

/**
 * Several namespaces have a parameter of their own. Audit and constrained impersonation judge a request by `namespace`,
 * so it must not reach beyond that one. Throws BadRequestError.
 */
export function requestedNamespaces(query: Query): readonly string[] {
  const [one, several] = [query.get('namespace'), query.get('namespaces')];
  if (one !== '' && several !== '') throw new BadRequestError('use either namespace or namespaces, not both');
  const names = one === '' ? [...new Set(several.split(','))].filter((name) => name !== '') : [one];
  if (names.length > NAMESPACES_MAX) throw new BadRequestError(`at most ${NAMESPACES_MAX} namespaces can be named`);
  const invalid = names.find((name) => !/^[a-z0-9-]{1,63}$/.test(name));
  if (invalid !== undefined) throw new BadRequestError(`invalid namespace ${JSON.stringify(invalid)}`);
  return names;
}

export async function allNamespaces({ caches }: GatewayDependencies): Promise<string[]> {
  return (await caches.of('namespaces')).list().map(({ name }) => name);
}

/** Iterates without blocking the thread when there are thousands. */
export async function* eachNamespace({ turn }: GatewayDependencies, names: readonly string[]): AsyncGenerator<string> {
  for (const [index, name] of names.entries()) {
    if (index > 0 && index % NAMESPACES_PER_TURN === 0) await new Promise<void>((next) => turn.afterThisTurn(next));
    yield name;
  }
}

interface Decided {
  readonly decision: AccessDecision;
  readonly attributes: AccessAttributes;
}

/** A stream needs `list` as well as `watch`. */
export async function decideList(deps: GatewayDependencies, wanted: AccessAttributes): Promise<Decided> {
  const attributes = { ...wanted, verb: 'list' };
  const decision = await deps.authorizer.authorize(attributes);
  if (!decision.allowed || wanted.verb === 'list') return { decision, attributes };
  return { decision: await deps.authorizer.authorize(wanted), attributes: wanted };
}

async function findScope(call: QueryCall, isNamespaced: boolean): Promise<Decided & { scope: QueryScope }> {
  const { deps, attributes, query } = call;
  const named = isNamespaced ? requestedNamespaces(query) : [];
  const first = await decideList(deps, { ...attributes, namespace: named[0] });
  if (!isNamespaced || (named.length === 0 && first.decision.allowed)) return { ...first, scope: {} };
  if (named.length === 1) return { ...first, scope: { namespaces: named } };
  const namespaces: string[] = [];
  for await (const namespace of eachNamespace(deps, named.length > 0 ? named : await allNamespaces(deps)))
    if ((await decideList(deps, { ...attributes, namespace })).decision.allowed) namespaces.push(namespace);
  const forbidden = named.filter((name) => !namespaces.includes(name));
  const scope = { namespaces, ...(forbidden.length > 0 && { forbidden }) };
  if (namespaces.length === 0) {
    // Kubernetes' message alone would suggest that a permission at the cluster scope is needed.
    const reason = named.length === 0 ? 'it is not allowed in any single namespace either' : first.decision.reason;
    return { ...first, decision: { ...first.decision, reason }, scope };
  }
  const more = namespaces.length > 20 ? ` and ${namespaces.length - 20} more` : '';
  const reason = `allowed in the namespaces ${namespaces.slice(0, 20).join(', ')}${more}`;
  return { attributes, decision: { allowed: true, reason }, scope };
}

/**
 * Authorizes the namespaces that the request names or, without any, all that the user may list. Throws ForbiddenError
 * if there is none.
 */
export async function authorizeScope(call: QueryCall, isNamespaced: boolean): Promise<QueryScope> {
  const { decision, attributes, scope } = await findScope(call, isNamespaced);
  call.request.audit?.recordDecision(decision);
  if (!decision.allowed) throw denialError(decision, attributes);
  return scope;
}
