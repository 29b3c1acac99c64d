/** Updates the default roles and bindings of an older version to those of this version, preserving users' additions. */
import type { IPolicyRule, ISubject } from '../../api/rbac-v1.js';
import { deepEqual } from '../../meta/deep-equal.js';
import type { KubeObject } from '../../meta/object.js';
import type { NewObject } from '../core/bootstrap-objects.js';
import { AUTO_UPDATE } from './default-roles.js';
import { RBAC_GROUP } from './role.js';
import { grantsPermission, splitIntoPermissions } from './single-permission.js';

/**
 * Returns `existing` plus the labels, annotations, rules, selectors and subjects of `expected` that it lacks. Returns
 * `existing` itself if it lacks none, is protected by `autoupdate: "false"`, or is not an RBAC object. Returns
 * `expected` itself if the binding refers to another role: roleRef is immutable, so the binding must be recreated.
 */
export function reconcileDefaultRole(existing: KubeObject, expected: NewObject): KubeObject | NewObject {
  const { metadata } = existing;
  if (!existing.apiVersion.startsWith(`${RBAC_GROUP}/`) || metadata.annotations?.[AUTO_UPDATE] === 'false')
    return existing;
  if (!deepEqual(existing['roleRef'], expected['roleRef'])) return expected;
  const next: Record<string, unknown> = {
    ...existing,
    metadata: {
      ...metadata,
      labels: { ...expected.metadata.labels, ...metadata.labels },
      annotations: { ...expected.metadata.annotations, ...metadata.annotations },
    },
  };
  const { rules, subjects, aggregationRule } = expected as Expected;
  const current = existing as Expected;
  if (rules)
    next['rules'] = [...(current.rules ?? []), ...rules.filter((rule) => !isCovered(rule, current.rules ?? []))];
  if (subjects) next['subjects'] = union(current.subjects ?? [], subjects);
  if (aggregationRule) {
    const selectors = union(current.aggregationRule?.clusterRoleSelectors ?? [], aggregationRule.clusterRoleSelectors);
    next['aggregationRule'] = { clusterRoleSelectors: selectors };
  }
  return deepEqual(next, existing) ? existing : (next as KubeObject);
}

interface Expected {
  readonly rules?: readonly IPolicyRule[];
  readonly subjects?: readonly ISubject[];
  readonly aggregationRule?: { readonly clusterRoleSelectors: readonly object[] };
}

const union = <T extends object>(own: readonly T[], more: readonly T[]): readonly T[] => [
  ...own,
  ...more.filter((item) => !own.some((other) => deepEqual(item, other))),
];

/** Whether every permission of the rule is granted by one of the others. Nearly always, one of them is identical. */
const isCovered = (rule: IPolicyRule, others: readonly IPolicyRule[]): boolean =>
  others.some((other) => deepEqual(rule, other)) ||
  splitIntoPermissions(rule).every((permission) => others.some((other) => grantsPermission(other, permission)));
