/** Determines the pods for which a user has a query's permission. */
import type { ResourceCache } from '../../runtime/views/resource-cache.js';
import type { NamespaceGrant, PodScope } from '../../schemas/messages/node-queries.js';
import type { AccessAttributes, AccessDecision } from '../access/authorizer.js';
import { denialError } from '../access/denial-error.js';
import type { QueryCall } from './query-call.js';
import { recordGrant } from './recheck-grants.js';

/** Bounds the authorization requests per namespace. */
const NAMED_PODS_MAX = 500;

/**
 * Authorizes a query for one namespace or, without one, for all that the user may read. `named` are the pods that the
 * user asked for; authorizers that cannot list their rules can still allow those. Throws ForbiddenError if the user may
 * read nothing.
 */
export async function authorizePods(call: QueryCall, named: readonly string[] = []): Promise<PodScope> {
  const { deps, request, attributes } = call;
  const { namespace } = attributes;
  const isAllowed = async (wanted: string | undefined, name?: string) => {
    const question = { ...attributes, namespace: wanted, name };
    const { allowed } = await deps.authorizer.authorize(question);
    if (allowed) recordGrant(call, question);
    return allowed;
  };
  const decision = await deps.authorizer.authorize(attributes);
  if (decision.allowed && (namespace === undefined || (await isAllowed(undefined)))) {
    request.audit?.recordDecision(decision);
    recordGrant(call, attributes);
    return { namespace };
  }
  const grants: NamespaceGrant[] = [];
  // The UIDs are read first: a permission that is checked afterwards cannot be one of an earlier namespace.
  for (const { name, uid } of await namespacesOf(await deps.caches.of('namespaces'), namespace)) {
    if (await isAllowed(name)) grants.push({ namespace: name, uid });
    else {
      const pods: string[] = [];
      for (const pod of await candidatesOf(call, name, named)) if (await isAllowed(name, pod)) pods.push(pod);
      if (pods.length > 0) grants.push({ namespace: name, uid, pods });
    }
  }
  const outcome = grants.length > 0 && !decision.allowed ? partly(grants) : decision;
  request.audit?.recordDecision(outcome);
  if (!outcome.allowed) throw denialError(outcome, attributes);
  return { namespace, grants };
}

/** Authorizes a query that needs the whole permission, with `changes` to the route's. Throws ForbiddenError. */
export async function authorizeWhole(call: QueryCall, changes?: Partial<AccessAttributes>): Promise<void> {
  const { deps, request, attributes } = call;
  const wanted = { ...attributes, ...changes };
  const decision = await deps.authorizer.authorize(wanted);
  request.audit?.recordDecision(decision);
  if (!decision.allowed) throw denialError(decision, wanted);
  recordGrant(call, wanted);
}

async function namespacesOf(cache: ResourceCache, only: string | undefined) {
  await cache.fresh();
  const entries = only === undefined ? cache.list() : [cache.get(only)];
  return entries.flatMap((entry) => (entry ? [{ name: entry.name, uid: entry.uid }] : []));
}

/** The names for which the authorizer is asked. Rules only suggest them, so they need not be matched exactly. */
async function candidatesOf({ deps, attributes }: QueryCall, namespace: string, named: readonly string[]) {
  if (named.length > 0) return named.slice(0, NAMED_PODS_MAX);
  const { resourceRules } = await deps.authorizer.rulesFor(attributes.user, namespace);
  const relevant = resourceRules.filter(({ resources }) =>
    resources.some((resource) => resource.startsWith('*') || resource.startsWith(attributes.resource)),
  );
  return [...new Set(relevant.flatMap(({ resourceNames = [] }) => resourceNames))].slice(0, NAMED_PODS_MAX);
}

function partly(grants: readonly NamespaceGrant[]): AccessDecision {
  const names = grants.slice(0, 20).map(({ namespace, pods }) => (pods ? `${namespace} (some pods)` : namespace));
  const more = grants.length > names.length ? ` and ${grants.length - names.length} more` : '';
  return { allowed: true, reason: `allowed only in the namespaces ${names.join(', ')}${more}` };
}
