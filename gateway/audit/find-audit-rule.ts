/** Finds the audit policy rule that matches a request. */
import type { AuditedResources, AuditPolicy, AuditRule } from '../../schemas/audit/audit-policy.js';
import type { AccessAttributes } from '../access/authorizer.js';
import type { User } from '../access/user.js';

export type AuditAttributes = Omit<AccessAttributes, 'user'>;

/**
 * `user` is the authenticated user before impersonation, or undefined if authentication failed. Returns undefined if no
 * rule matches, in which case nothing is logged.
 */
export function findAuditRule(
  policy: AuditPolicy,
  user: User | undefined,
  attributes: AuditAttributes,
): AuditRule | undefined {
  return policy.find((rule) => matchesUser(rule, user) && matchesRequest(rule, attributes));
}

function matchesUser({ users, userGroups }: AuditRule, user: User | undefined): boolean {
  if (users.length > 0 && !(user && users.includes(user.name))) return false;
  return userGroups.length === 0 || (user?.groups.some((group) => userGroups.includes(group)) ?? false);
}

function matchesRequest(rule: AuditRule, attributes: AuditAttributes): boolean {
  const { verbs, resources, namespaces, nonResourceURLs } = rule;
  const { verb, namespace = '', path } = attributes;
  if (verbs.length > 0 && !verbs.includes(verb)) return false;
  if (namespaces.length + resources.length > 0) {
    if (path !== undefined || (namespaces.length > 0 && !namespaces.includes(namespace))) return false;
    return resources.length === 0 || resources.some((resource) => isAmong(resource, attributes));
  }
  return nonResourceURLs.length === 0 || (path !== undefined && nonResourceURLs.some((url) => isBelow(url, path)));
}

const isBelow = (url: string, path: string): boolean =>
  url === path || (url.endsWith('*') && path.startsWith(url.slice(0, -1)));

function isAmong(audited: AuditedResources, { group, resource, subresource, name = '' }: AuditAttributes): boolean {
  const { resources, resourceNames } = audited;
  if (audited.group !== group && audited.group !== '*') return false;
  if (resources.length === 0) return true;
  if (resourceNames.length > 0 && !resourceNames.includes(name)) return false;
  const whole = subresource ? `${resource}/${subresource}` : resource;
  // As in Kubernetes, `pods/*` also matches `pods`.
  const matching = ['*', whole, `${resource}/*`, ...(subresource ? [`*/${subresource}`] : [])];
  return resources.some((pattern) => matching.includes(pattern));
}
