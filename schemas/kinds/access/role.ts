/** rbac.authorization.k8s.io/v1 Role and ClusterRole. */
import type { IClusterRole, IPolicyRule } from '../../api/rbac-v1.js';
import type { FieldError } from '../../errors.js';
import { invalid, required } from '../../meta/field-errors.js';
import { validateLabelSelector } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { pathSegment } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { column, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { Path } from '../pod/pod-path.js';

export type ClusterRole = Omit<IClusterRole, 'metadata'> & KubeObject;

export const RBAC_GROUP = 'rbac.authorization.k8s.io';
const RULES = Path.of('rules');
const SELECTORS = 'aggregationRule.clusterRoleSelectors';

function checkUrls(errors: Errors, path: Path, rule: IPolicyRule, isNamespaced: boolean): void {
  const { nonResourceURLs: urls, apiGroups, resources, resourceNames } = rule;
  const at = path.child('nonResourceURLs');
  if (isNamespaced) errors.push(invalid(at, urls, 'namespaced rules cannot apply to non-resource URLs'));
  if (apiGroups?.length || resources?.length || resourceNames?.length) {
    errors.push(invalid(at, urls, 'rules cannot apply to both regular resources and non-resource URLs'));
  }
}

function checkRule(errors: Errors, path: Path, rule: IPolicyRule, isNamespaced: boolean): void {
  if (!rule.verbs?.length) errors.push(required(path.child('verbs')));
  if (rule.nonResourceURLs?.length) return checkUrls(errors, path, rule, isNamespaced);
  if (!rule.apiGroups?.length) {
    errors.push(required(path.child('apiGroups'), 'resource rules must supply at least one api group'));
  }
  if (!rule.resources?.length) {
    errors.push(required(path.child('resources'), 'resource rules must supply at least one resource'));
  }
}

function checkSelectors(errors: Errors, { aggregationRule }: ClusterRole): void {
  if (!aggregationRule) return;
  const selectors = aggregationRule.clusterRoleSelectors ?? [];
  if (selectors.length === 0) {
    errors.push(required(SELECTORS, 'at least one clusterRoleSelector required if aggregationRule is non-nil'));
  }
  selectors.forEach((selector, i) => {
    const found = validateLabelSelector(selector as never, `${SELECTORS}[${i}]`);
    if (found.length > 0) errors.push(...found, invalid(`${SELECTORS}[${i}]`, null, 'invalid label selector.'));
  });
}

function validateRole(role: ClusterRole, namespaced: boolean): FieldError[] {
  const errors = validateObjectMeta(role.metadata, { namespaced, nameRule: pathSegment });
  role.rules?.forEach((rule, i) => {
    checkRule(errors, RULES.index(i), rule, namespaced);
  });
  if (!namespaced) checkSelectors(errors, role);
  return errors;
}

const defineRole = (namespaced: boolean) =>
  ({
    group: RBAC_GROUP,
    version: 'v1',
    namespaced,
    createOnUpdate: true,
    validate: (role: ClusterRole) => validateRole(role, namespaced),
    // Kubernetes has no table printer for roles, so kubectl shows only the creation time.
    columns: [NAME_COLUMN, column('Created At', 'Time of creation.', 'date')],
    cells: ({ metadata }: ClusterRole) => [metadata.name, metadata.creationTimestamp],
  }) as const;

export const role = defineKind<ClusterRole>({
  ...defineRole(true),
  kind: 'Role',
  plural: 'roles',
  schema: 'io.k8s.api.rbac.v1.Role',
});

export const clusterRole = defineKind<ClusterRole>({
  ...defineRole(false),
  kind: 'ClusterRole',
  plural: 'clusterroles',
  schema: 'io.k8s.api.rbac.v1.ClusterRole',
});
