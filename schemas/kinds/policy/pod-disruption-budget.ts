/** policy/v1 PodDisruptionBudget. */
import type { FieldError } from '../../errors.js';
import { invalid, notSupported, pushInvalid } from '../../meta/field-errors.js';
import { asGoStruct, type GoStruct } from '../../meta/go-struct.js';
import { validateLabelSelector } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { pathSegment, percent } from '../../meta/names.js';
import type { PodDisruptionBudget } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { checkNotNegative, type Errors, NOT_NEGATIVE } from '../pod/pod-field-rules.js';
import { SPEC, STATUS } from '../pod/pod-path.js';
import { printableSelector } from '../pod/workload-template.js';
import { validateConditions } from '../../meta/condition-validation.js';

const RULES = { namespaced: true, nameRule: pathSegment, anyFinalizer: true };
const BUDGET: GoStruct = { MinAvailable: null, Selector: null, MaxUnavailable: null, UnhealthyPodEvictionPolicy: null };
const UNHEALTHY_POLICIES: readonly string[] = ['AlwaysAllow', 'IfHealthyBudget'];
const COUNTS = ['disruptionsAllowed', 'currentHealthy', 'desiredHealthy', 'expectedPods'] as const;

function checkAmount(errors: Errors, field: string, value: number | string | undefined): void {
  if (value === undefined) return;
  const path = SPEC.child(field);
  if (typeof value === 'number') {
    if (value < 0) errors.push(invalid(path, value, NOT_NEGATIVE));
    return;
  }
  const messages = percent(value);
  pushInvalid(errors, path, value, messages);
  if (messages.length === 0 && Number.parseInt(value, 10) > 100) {
    errors.push(invalid(path, value, 'must not be greater than 100%'));
  }
}

function validate({ metadata, spec = {} }: PodDisruptionBudget): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { minAvailable, maxUnavailable, selector, unhealthyPodEvictionPolicy: policy } = spec;
  if (minAvailable !== undefined && maxUnavailable !== undefined) {
    const shown = asGoStruct({ ...spec, selector: selector && printableSelector(selector) }, BUDGET);
    errors.push(invalid(SPEC, shown, 'minAvailable and maxUnavailable cannot be both set'));
  }
  checkAmount(errors, 'minAvailable', minAvailable);
  checkAmount(errors, 'maxUnavailable', maxUnavailable);
  errors.push(...validateLabelSelector(selector as never, 'spec.selector'));
  if (policy !== undefined && !UNHEALTHY_POLICIES.includes(policy)) {
    errors.push(notSupported(SPEC.child('unhealthyPodEvictionPolicy'), policy, UNHEALTHY_POLICIES));
  }
  return errors;
}

function validateStatusUpdate({ status }: PodDisruptionBudget): FieldError[] {
  const errors: Errors = validateConditions(status?.conditions, 'status.conditions');
  for (const field of COUNTS) checkNotNegative(errors, STATUS, field, status?.[field]);
  return errors;
}

export const podDisruptionBudget = defineKind<PodDisruptionBudget>({
  group: 'policy',
  version: 'v1',
  kind: 'PodDisruptionBudget',
  plural: 'poddisruptionbudgets',
  shortNames: ['pdb'],
  subresources: [{ name: 'status', kind: 'PodDisruptionBudget', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.policy.v1.PodDisruptionBudget',
  hasGeneration: true,
  requiresResourceVersionOnUpdate: true,
  prepareForCreate(object) {
    object.status = { currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 };
  },
  prepareForUpdate(next, previous) {
    next.status = previous.status;
  },
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
  },
  validate,
  validateStatusUpdate,
  columns: [
    NAME_COLUMN,
    column('Min Available', 'How many pods must stay available.'),
    column('Max Unavailable', 'How many pods may be unavailable.'),
    column('Allowed Disruptions', 'How many pods can currently be evicted.', 'integer'),
    AGE_COLUMN,
  ],
  cells: (object: PodDisruptionBudget, nowMs) => [
    object.metadata.name,
    String(object.spec?.minAvailable ?? 'N/A'),
    String(object.spec?.maxUnavailable ?? 'N/A'),
    object.status?.disruptionsAllowed ?? 0,
    ageCell(object, nowMs),
  ],
});
