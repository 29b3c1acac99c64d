/** Splits RBAC rules into individual permissions, to check whether a set of rules covers another rule. Pure. */
import type { IPolicyRule } from '../../api/rbac-v1.js';

const RULE_FIELDS = ['verbs', 'apiGroups', 'resources', 'resourceNames', 'nonResourceURLs'] as const;

/** One verb on one resource, one named object, or one non-resource URL. */
export type SinglePermission = Readonly<Record<(typeof RULE_FIELDS)[number], string | undefined>>;

const EMPTY_PERMISSION: SinglePermission = {
  verbs: undefined,
  apiGroups: undefined,
  resources: undefined,
  resourceNames: undefined,
  nonResourceURLs: undefined,
};

export function splitIntoPermissions(rule: IPolicyRule): readonly SinglePermission[] {
  let permissions = [EMPTY_PERMISSION];
  for (const part of RULE_FIELDS) {
    const values = rule[part]?.length ? rule[part] : [undefined];
    permissions = permissions.flatMap((permission) => values.map((value) => ({ ...permission, [part]: value })));
  }
  return permissions;
}

export const grantsPermission = (rule: IPolicyRule, permission: SinglePermission): boolean =>
  RULE_FIELDS.every((part) => allows(rule, part, permission[part]));

function allows(rule: IPolicyRule, part: keyof SinglePermission, value: string | undefined): boolean {
  const values = rule[part] ?? [];
  if (part === 'resourceNames') return values.length === 0 || (value !== undefined && values.includes(value));
  if (value === undefined) return values.length === 0;
  if (values.includes('*') || values.includes(value)) return true;
  if (part === 'resources') return values.includes(value.replace(/^[^/]*(?=\/)/, '*'));
  return part === 'nonResourceURLs' && values.some((url) => url.endsWith('*') && value.startsWith(url.slice(0, -1)));
}
