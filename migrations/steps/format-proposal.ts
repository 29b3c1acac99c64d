/** Turns the requests that no role allowed into roles and bindings, for an administrator to review. Pure. */
import type { ReportedDenial } from '../readers/schemas/access-report.js';

const NO_ROLE = 'no role allows it';
/** Each can need a role and a binding of up to 3 KB, and a Secret holds 1 MiB. */
const REQUESTS_MAX = 300;
const USER_LENGTH_MAX = 200;
const RBAC_GROUP = 'rbac.authorization.k8s.io';

/** Such as `get deployments.apps/scale in shop`. Clients choose the words, so a wildcard is not accepted. */
const RESOURCE_REQUEST =
  /^([a-z]{1,20}) ([a-z\d-]{1,63})(?:\.([a-z\d.-]{1,253}))?(\/[a-z]{1,63})?(?: in ([a-z\d-]{1,63}))?$/;
/** Such as `get /metrics`. */
const PATH_REQUEST = /^([a-z]{1,20}) (\/[\w./-]{0,100})$/;

/** The report lacks the names of objects, and without a name these verbs let a user become anyone. */
const ESCALATING_VERBS = ['bind', 'escalate', 'impersonate'];
/** A role would bypass the rule that a node reads only what its own pods need. */
const NODE_PREFIX = 'system:node:';

type PolicyRule =
  | { readonly apiGroups: readonly string[]; readonly resources: readonly string[]; readonly verbs: readonly string[] }
  | { readonly nonResourceURLs: readonly string[]; readonly verbs: readonly string[] };

interface DeniedRequest {
  readonly user: string;
  /** Undefined for a request to the whole cluster. */
  readonly namespace: string | undefined;
  readonly rule: PolicyRule;
}

/** Returns a manifest for `kubectl apply`. `denials` are in order of frequency, and the rarest may be left out. */
export function formatProposal(denials: readonly ReportedDenial[]): string {
  const requests = denials.flatMap((denial) => parseRequest(denial) ?? []).slice(0, REQUESTS_MAX);
  const byRole = Map.groupBy(requests, ({ user, namespace }) => JSON.stringify([user, namespace]));
  const items = [...byRole.values()].flatMap(proposeRole);
  return `${JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, undefined, 1)}\n`;
}

function parseRequest({ who: user, what, why }: ReportedDenial): DeniedRequest | undefined {
  if (why !== NO_ROLE || user.length > USER_LENGTH_MAX || user.startsWith(NODE_PREFIX)) return undefined;
  const [, pathVerb, path] = PATH_REQUEST.exec(what) ?? [];
  if (pathVerb && path) return { user, namespace: undefined, rule: { nonResourceURLs: [path], verbs: [pathVerb] } };
  const [, verb, resource, group = '', subresource = '', namespace] = RESOURCE_REQUEST.exec(what) ?? [];
  if (!verb || !resource || ESCALATING_VERBS.includes(verb)) return undefined;
  return { user, namespace, rule: { apiGroups: [group], resources: [resource + subresource], verbs: [verb] } };
}

/** The requests are those of one user in one namespace. */
function proposeRole(requests: readonly DeniedRequest[], index: number): object[] {
  const { user, namespace } = requests[0]!;
  const kind = namespace === undefined ? 'ClusterRole' : 'Role';
  // The index keeps users apart whose names differ only in characters that a role's name cannot have.
  const metadata = { name: `proposed-${index + 1}:${user.replaceAll(/[^\w.:@-]/g, '-')}`, namespace };
  const apiVersion = `${RBAC_GROUP}/v1`;
  const role = { apiVersion, kind, metadata, rules: requests.map(({ rule }) => rule) };
  const roleRef = { apiGroup: RBAC_GROUP, kind, name: metadata.name };
  return [role, { apiVersion, kind: `${kind}Binding`, metadata, roleRef, subjects: [subjectOf(user)] }];
}

function subjectOf(user: string): object {
  const [, namespace, name] = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user) ?? [];
  return name ? { kind: 'ServiceAccount', namespace, name } : { kind: 'User', apiGroup: RBAC_GROUP, name: user };
}
