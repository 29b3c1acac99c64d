/** The rules of a Placement that its schema cannot express. Pure. */
import type { FieldError } from '../errors.js';
import { parseDurationMs } from '../go/duration.js';
import { amountOf, checkAtMost100Percent, checkIntOrPercent } from '../kinds/int-or-percent.js';
import type { KindDefinition } from '../kinds/kind.js';
import { SPEC } from '../kinds/pod/pod-path.js';
import { deepEqual } from '../meta/deep-equal.js';
import { forbidden, invalid, pushInvalid, required } from '../meta/field-errors.js';
import { validateLabelSelector } from '../meta/label-selector.js';
import { qualifiedName } from '../meta/names.js';
import type { KubeObject } from '../meta/object.js';
import { type KindReference, type Override, type PlacementSpec, resolveKind } from './placement.js';
import { isPropagatedObject, isPropagatedType } from './propagated-types.js';
import { checkSitePlacement, forbidSites, withSitesAsClusters } from './site-placement.js';
import { checkPatchedFields, checkPatchedObject, checkPatchStructure } from './validate-override.js';

/** A shorter time would move replicas during an ordinary restart of an agent. */
const FAILOVER_AFTER_MIN_MS = 10_000;
const FAILOVER_AFTER_MAX_MS = 7 * 24 * 3_600_000;

export interface PlacementContext {
  readonly kinds: readonly KindDefinition[];
  /** Whether the Placement's namespace is one for sites. */
  readonly isForSites?: boolean;
  /** The objects of an override's type that the Placement would patch. */
  objectsOf(type: string): readonly KubeObject[];
}

export function validatePlacement(given: PlacementSpec, context: PlacementContext): FieldError[] {
  const misplaced = context.isForSites ? checkSitePlacement(given, context.kinds) : forbidSites(given);
  if (misplaced.length > 0) return misplaced;
  const spec = context.isForSites ? withSitesAsClusters(given) : given;
  const { clusters, workloads, overrides = [], clusterResources = [] } = spec;
  return [
    ...validateLabelSelector(clusters, 'spec.clusters'),
    ...validateLabelSelector(workloads, 'spec.workloads'),
    ...checkDivision(spec),
    ...checkRollout(spec),
    ...overrides.flatMap((_, index) => checkOverride(spec, index, context)),
    ...clusterResources.flatMap((reference, index) =>
      checkKind(reference, context.kinds, false, `spec.clusterResources[${index}].kind`),
    ),
  ];
}

function checkDivision({ replicas, spread, failover }: PlacementSpec): FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, value] of Object.entries({ spread, failover }))
    if (value && replicas !== 'Divide') errors.push(forbidden(`spec.${name}`, 'requires spec.replicas to be Divide'));
  if (spread) pushInvalid(errors, 'spec.spread.by', spread.by, qualifiedName(spread.by));
  const afterMs = failover && (parseDurationMs(failover.after) ?? 0);
  if (afterMs !== undefined && (afterMs < FAILOVER_AFTER_MIN_MS || afterMs > FAILOVER_AFTER_MAX_MS))
    errors.push(invalid('spec.failover.after', failover?.after, 'must be a duration from 10s to 168h'));
  return errors;
}

function checkRollout({ rollout: { stagesBy, order, maxUnavailable } = {} }: PlacementSpec): FieldError[] {
  const errors: FieldError[] = [];
  if (stagesBy) pushInvalid(errors, 'spec.rollout.stagesBy', stagesBy, qualifiedName(stagesBy));
  else if (order) errors.push(required('spec.rollout.stagesBy', 'must be set together with order'));
  if (maxUnavailable === undefined) return errors;
  const [path, before] = [SPEC.child('rollout').child('maxUnavailable'), errors.length];
  checkIntOrPercent(errors, path, maxUnavailable);
  checkAtMost100Percent(errors, path, maxUnavailable);
  if (errors.length === before && amountOf(maxUnavailable) === 0)
    errors.push(invalid(path, maxUnavailable, 'must be greater than 0'));
  return errors;
}

function checkKind(
  reference: KindReference,
  kinds: readonly KindDefinition[],
  namespaced: boolean,
  path: string,
): FieldError[] {
  const kind = resolveKind(kinds, reference);
  const refuse = (reason: string) => [invalid(path, reference.kind, reason)];
  if (!kind) return refuse('the hub has no such kind; check its spelling and group, or install its CRD first');
  if (kind.namespaced !== namespaced) return refuse(`must be a ${namespaced ? 'namespaced' : 'cluster-scoped'} kind`);
  if (!isPropagatedType(kind.type) || kind.type === 'namespaces') return refuse('this kind is not sent to members');
  // A patched role or binding would bypass the hub's check that its author holds the permissions.
  return namespaced && kind.group === 'rbac.authorization.k8s.io' ? refuse('RBAC objects may not be overridden') : [];
}

function checkOverride(spec: PlacementSpec, index: number, context: PlacementContext): FieldError[] {
  const [override, path] = [spec.overrides![index]!, `spec.overrides[${index}]`];
  const errors = [
    ...validateLabelSelector(override.clusters, `${path}.clusters`),
    ...checkKind(override.target, context.kinds, true, `${path}.target.kind`),
  ];
  if (errors.length > 0) return errors;
  const kind = resolveKind(context.kinds, override.target)!;
  errors.push(...checkPatchedFields(kind, override, spec, `${path}.patch`));
  if (errors.length === 0) errors.push(...checkPatchStructure(kind, override, `${path}.patch`));
  if (errors.length > 0) return errors;
  const earlier = spec.overrides!.slice(0, index).filter((other) => alwaysPrecedes(other, override, context.kinds));
  for (const object of context.objectsOf(kind.type)) {
    const isTarget = ({ target }: Override) => (target.name ?? object.metadata.name) === object.metadata.name;
    if (!isTarget(override) || !isPropagatedObject(kind.type, object)) continue;
    const base = earlier.filter(isTarget).reduce((next, one) => checkPatchedObject(kind, next, one, '').object, object);
    const checked = checkPatchedObject(kind, base, override, `${path}.patch`);
    if (checked.errors.length > 0) return checked.errors;
  }
  return [];
}

/** Whether every member that receives `override` also receives `other`, so that one may build on the other. */
const alwaysPrecedes = (other: Override, override: Override, kinds: readonly KindDefinition[]): boolean =>
  resolveKind(kinds, other.target) === resolveKind(kinds, override.target) &&
  (!other.clusters || deepEqual(other.clusters, override.clusters));
