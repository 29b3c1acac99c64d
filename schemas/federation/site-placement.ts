/** The form of a Placement that selects the sites of an edge fleet. Pure. */
import type { FieldError } from '../errors.js';
import type { KindDefinition } from '../kinds/kind.js';
import { forbidden, invalid, required } from '../meta/field-errors.js';
import { validateLabelSelector } from '../meta/label-selector.js';
import { FEDERATED_LABEL } from './federated-namespace.js';
import { type Override, type PlacementSpec, resolveKind } from './placement.js';
import { COPIED_TYPES } from './site-copies.js';

/** Selection, overrides and stages treat a site like a member. */
export function withSitesAsClusters(spec: PlacementSpec): PlacementSpec {
  const { sites, overrides } = spec;
  const rename = ({ sites: clusters, ...override }: Override): Override => ({
    ...override,
    ...(clusters && { clusters }),
  });
  return { ...spec, ...(sites && { clusters: sites }), ...(overrides && { overrides: overrides.map(rename) }) };
}

/** The Placement's selectors of one name, with their paths. */
const selectorsOf = (spec: PlacementSpec, field: 'clusters' | 'sites') =>
  [spec, ...(spec.overrides ?? [])].flatMap(({ [field]: selector }, index) =>
    selector ? [{ selector, path: `spec.${index > 0 ? `overrides[${index - 1}].` : ''}${field}` }] : [],
  );

export const forbidSites = (spec: PlacementSpec): FieldError[] =>
  selectorsOf(spec, 'sites').map(({ path }) =>
    forbidden(path, `requires a namespace that was created with the label ${FEDERATED_LABEL}=sites`),
  );

export function checkSitePlacement(spec: PlacementSpec, kinds: readonly KindDefinition[]): FieldError[] {
  const errors = [
    ...selectorsOf(spec, 'clusters').map(({ path }) => forbidden(path, 'use sites in a namespace for sites')),
    ...selectorsOf(spec, 'sites').flatMap(({ selector, path }) => validateLabelSelector(selector, path)),
  ];
  if (!spec.sites) errors.push(required('spec.sites', 'a label selector for Sites, or {} for all'));
  if (spec.replicas === 'Divide')
    errors.push(forbidden('spec.replicas', 'each site runs all replicas; to spread them, use an ordinary namespace'));
  if (spec.clusterResources)
    errors.push(forbidden('spec.clusterResources', 'sites already share all cluster-scoped objects'));
  for (const [index, { target }] of (spec.overrides ?? []).entries()) {
    const type = resolveKind(kinds, target)?.type;
    const reason =
      'all sites share the objects of this kind; only workloads, autoscalers, claims, ConfigMaps and Secrets can differ';
    if (type && !COPIED_TYPES.includes(type))
      errors.push(invalid(`spec.overrides[${index}].target.kind`, target.kind, reason));
  }
  return errors;
}
