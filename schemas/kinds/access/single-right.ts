/** Splits RBAC rules into individual permissions, to check whether a set of rules covers another rule. Pure. */
import type { IPolicyRule } from 'kubernetes-models/rbac.authorization.k8s.io/v1';

const PARTS = ['verbs', 'apiGroups', 'resources', 'resourceNames', 'nonResourceURLs'] as const;

/** One verb on one resource, one named object, or one non-resource URL. */
export type SingleRight = Readonly<Record<(typeof PARTS)[number], string | undefined>>;

const NO_RIGHT: SingleRight = {
  verbs: undefined,
  apiGroups: undefined,
  resources: undefined,
  resourceNames: undefined,
  nonResourceURLs: undefined,
};

export function singleRights(rule: IPolicyRule): readonly SingleRight[] {
  let rights = [NO_RIGHT];
  for (const part of PARTS) {
    const values = rule[part]?.length ? rule[part] : [undefined];
    rights = rights.flatMap((right) => values.map((value) => ({ ...right, [part]: value })));
  }
  return rights;
}

export const hasRight = (rule: IPolicyRule, right: SingleRight): boolean =>
  PARTS.every((part) => allows(rule, part, right[part]));

function allows(rule: IPolicyRule, part: keyof SingleRight, value: string | undefined): boolean {
  const values = rule[part] ?? [];
  if (part === 'resourceNames') return values.length === 0 || (value !== undefined && values.includes(value));
  if (value === undefined) return values.length === 0;
  if (values.includes('*') || values.includes(value)) return true;
  if (part === 'resources') return values.includes(value.replace(/^[^/]*(?=\/)/, '*'));
  return part === 'nonResourceURLs' && values.some((url) => url.endsWith('*') && value.startsWith(url.slice(0, -1)));
}
