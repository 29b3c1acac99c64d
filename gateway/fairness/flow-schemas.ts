/** Matches requests against FlowSchemas by Kubernetes' rules. */
import type {
  FlowPathRule,
  FlowResourceRule,
  FlowRule,
  FlowSubject,
} from '../../schemas/kinds/flow-control/flow-rule.js';
import type { AccessAttributes } from '../access/authorizer.js';
import type { User } from '../access/user.js';

export interface FlowSchema {
  readonly metadata: { readonly name: string; readonly uid?: string };
  readonly spec?: {
    readonly priorityLevelConfiguration: { readonly name: string };
    readonly matchingPrecedence?: number;
    readonly distinguisherMethod?: { readonly type: string };
    readonly rules?: readonly FlowRule[];
  };
}

const ANY = '*';

const has = (list: readonly string[], value: string) => (list.length === 1 && list[0] === ANY) || list.includes(value);

function isSubject({ name, groups }: User, { kind, user, group, serviceAccount: account }: FlowSubject): boolean {
  if (kind === 'User') return user?.name === ANY || user?.name === name;
  if (kind === 'Group') return group !== undefined && (group.name === ANY || groups.includes(group.name));
  if (!account) return false;
  const inNamespace = `system:serviceaccount:${account.namespace}:`;
  return account.name === ANY ? name.startsWith(inNamespace) : name === inNamespace + account.name;
}

function hasResource(attributes: AccessAttributes, rule: FlowResourceRule): boolean {
  const { verb, group, resource, subresource, namespace } = attributes;
  const whole = subresource ? `${resource}/${subresource}` : resource;
  if (!has(rule.verbs, verb) || !has(rule.resources, whole) || !has(rule.apiGroups, group)) return false;
  return namespace ? has(rule.namespaces ?? [], namespace) : rule.clusterScope === true;
}

/** Both `/healthz` and `/healthz/*` match all paths below `/healthz`. */
function hasPath(verb: string, path: string, { verbs, nonResourceURLs }: FlowPathRule): boolean {
  if (!has(verbs, verb)) return false;
  return nonResourceURLs.some((url) => {
    const prefix = url.endsWith(ANY) ? url.slice(0, -1) : url;
    return url === ANY || url === path || path.startsWith(prefix.endsWith('/') ? prefix : `${prefix}/`);
  });
}

export function matchesFlowSchema(attributes: AccessAttributes, { spec }: FlowSchema): boolean {
  const { user, verb, path } = attributes;
  return (spec?.rules ?? []).some(({ subjects, resourceRules = [], nonResourceRules = [] }) => {
    if (!subjects.some((subject) => isSubject(user, subject))) return false;
    if (path !== undefined) return nonResourceRules.some((rule) => hasPath(verb, path, rule));
    return resourceRules.some((rule) => hasResource(attributes, rule));
  });
}

/** Sorts schemas by matching precedence, then by name. */
export const sortByPrecedence = <S extends FlowSchema>(schemas: readonly S[]): readonly S[] =>
  schemas.toSorted((a, b) => {
    const difference = (a.spec?.matchingPrecedence ?? 0) - (b.spec?.matchingPrecedence ?? 0);
    return difference || (a.metadata.name < b.metadata.name ? -1 : 1);
  });
