/** HorizontalPodAutoscalers (autoscaling/v2). */
import type { IHorizontalPodAutoscaler, IHorizontalPodAutoscalerSpec } from '../../api/autoscaling-v2.js';
import type { FieldError } from '../../errors.js';
import { forbidden, invalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { DefaultedObject, Input, InputObject } from '../input.js';
import { metricsText } from './hpa-columns.js';
import { checkMetrics, checkTarget } from './hpa-metrics.js';
import { checkBehavior, defaultBehavior } from './hpa-behavior.js';
import { checkNotNegative, type Errors } from '../pod/pod-field-rules.js';
import { SPEC, STATUS } from '../pod/pod-path.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const DEFAULT_UTILIZATION = 80;

/** The default metric: CPU utilization as a percentage of the pods' requests. */
export function cpuMetric(averageUtilization = DEFAULT_UTILIZATION): object {
  return { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization } } };
}

function applyDefaults(object: InputObject<IHorizontalPodAutoscaler>): void {
  const spec = (object.spec ??= {});
  spec.minReplicas ??= 1;
  if (!spec.metrics?.length) spec.metrics = [cpuMetric()];
  if (spec.behavior) defaultBehavior(spec.behavior);
}

function checkReplicas(errors: Errors, { minReplicas, maxReplicas = 0 }: Input<IHorizontalPodAutoscalerSpec>): void {
  const at = SPEC.child('maxReplicas');
  if (minReplicas !== undefined && minReplicas < 0) {
    errors.push(invalid(SPEC.child('minReplicas'), minReplicas, 'must be greater than or equal to 0'));
  }
  if (maxReplicas === 0) errors.push(required(at, 'must be set and greater than 0'));
  else if (maxReplicas < 0) errors.push(invalid(at, maxReplicas, 'must be greater than or equal to 1'));
  if (minReplicas !== undefined && maxReplicas < minReplicas) {
    errors.push(invalid(at, maxReplicas, 'must be greater than or equal to `minReplicas`'));
  }
}

function validate({ metadata, spec }: DefaultedObject<IHorizontalPodAutoscaler>): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkReplicas(errors, spec);
  const target = spec.scaleTargetRef ?? {};
  const needsGroup = target.kind !== 'ReplicationController';
  checkTarget(errors, SPEC.child('scaleTargetRef'), target, needsGroup);
  const metrics = spec.metrics ?? [];
  checkMetrics(errors, SPEC.child('metrics'), metrics);
  if (spec.minReplicas === 0 && !metrics.some(({ type }) => type === 'Object' || type === 'External')) {
    const reason = 'must specify at least one Object or External metric to support scaling to zero replicas';
    errors.push(forbidden(SPEC.child('metrics'), reason));
  }
  if (spec.behavior) checkBehavior(errors, SPEC.child('behavior'), spec.behavior);
  return errors;
}

export const horizontalPodAutoscaler = defineKind<DefaultedObject<IHorizontalPodAutoscaler>>({
  group: 'autoscaling',
  version: 'v2',
  kind: 'HorizontalPodAutoscaler',
  plural: 'horizontalpodautoscalers',
  shortNames: ['hpa'],
  categories: ['all'],
  subresources: [{ name: 'status', kind: 'HorizontalPodAutoscaler', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler',
  hasGeneration: true,
  applyDefaults,
  prepareForCreate(object) {
    object.status = { desiredReplicas: 0 };
  },
  ...STATUS_SUBRESOURCE_RULES,
  validate,
  validateStatusUpdate({ status = {} }) {
    const errors: Errors = [];
    status.conditions?.forEach(({ observedGeneration }, i) => {
      checkNotNegative(errors, STATUS.child('conditions').index(i), 'observedGeneration', observedGeneration);
    });
    for (const field of ['currentReplicas', 'desiredReplicas'] as const) {
      checkNotNegative(errors, STATUS, field, status[field]);
    }
    return errors;
  },
  columns: [
    NAME_COLUMN,
    column('Reference', 'The object that is scaled.'),
    column('Targets', 'Current and target values of the metrics.'),
    column('MinPods', 'Minimum number of replicas.'),
    column('MaxPods', 'Maximum number of replicas.'),
    column('Replicas', 'Last observed number of replicas.'),
    AGE_COLUMN,
  ],
  cells: ({ metadata, spec, status = {} }, nowMs) => [
    metadata.name,
    `${spec.scaleTargetRef?.kind ?? ''}/${spec.scaleTargetRef?.name ?? ''}`,
    metricsText(spec.metrics, status.currentMetrics),
    String(spec.minReplicas ?? '<unset>'),
    spec.maxReplicas ?? 0,
    status.currentReplicas ?? 0,
    ageCell({ metadata }, nowMs),
  ],
});
