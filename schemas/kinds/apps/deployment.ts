/** Deployments (apps/v1). */
import type { IDeployment, IDeploymentStrategy, IRollingUpdateDeployment } from '../../api/apps-v1.js';
import type { FieldError } from '../../errors.js';
import { forbidden, invalid, notSupported, required } from '../../meta/field-errors.js';
import { ageOf } from '../../meta/human-duration.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { DefaultedObject, Input, InputObject } from '../input.js';
import { amountOf, checkIntOrPercent, checkAtMost100Percent } from '../int-or-percent.js';
import { defaultPodTemplate } from '../pod/pod-defaults.js';
import { checkNotNegative, type Errors } from '../pod/pod-field-rules.js';
import { SPEC } from '../pod/pod-path.js';
import { scaleSubresource } from '../scale.js';
import {
  checkCollisionCount,
  checkReplicaStatus,
  checkSelectorAndTemplate,
  checkSelectorUnchanged,
  TEMPLATE,
  templateCells,
  templateColumns,
  templateWarnings,
  workloadNameWarnings,
} from '../pod/workload-template.js';
import { withState } from '../../meta/state-annotations.js';
import { COMPLETED_PODS } from '../../stacks/pod-settings.js';
import { stackAnnotations } from '../../stacks/stack-labels.js';
import { REVISION_TIME } from '../../workloads/revision-time.js';

type DeploymentInput = DefaultedObject<IDeployment>;

const STRATEGY = SPEC.child('strategy');
const RULES = { namespaced: true, nameRule: dns1123Subdomain };

function applyDefaults(deployment: InputObject<IDeployment>): void {
  deployment.spec ??= {};
  const { spec } = deployment;
  spec.replicas ??= 1;
  spec.strategy ??= {};
  spec.strategy.type ||= 'RollingUpdate';
  if (spec.strategy.type === 'RollingUpdate') {
    spec.strategy.rollingUpdate ??= {};
    spec.strategy.rollingUpdate.maxUnavailable ??= '25%';
    spec.strategy.rollingUpdate.maxSurge ??= '25%';
  }
  spec.revisionHistoryLimit ??= 10;
  spec.progressDeadlineSeconds ??= 600;
  spec.template ??= {};
  defaultPodTemplate(spec.template);
}

function checkRollingUpdate(
  errors: Errors,
  { maxUnavailable = 0, maxSurge = 0 }: Input<IRollingUpdateDeployment>,
): void {
  const path = STRATEGY.child('rollingUpdate');
  const unavailable = path.child('maxUnavailable');
  checkIntOrPercent(errors, unavailable, maxUnavailable);
  checkIntOrPercent(errors, path.child('maxSurge'), maxSurge);
  if (amountOf(maxUnavailable) === 0 && amountOf(maxSurge) === 0) {
    errors.push(invalid(unavailable, maxUnavailable, 'may not be 0 when `maxSurge` is 0'));
  }
  checkAtMost100Percent(errors, unavailable, maxUnavailable);
}

function checkStrategy(errors: Errors, { type, rollingUpdate }: Input<IDeploymentStrategy>): void {
  if (type === 'Recreate') {
    if (!rollingUpdate) return;
    const reason = "may not be specified when strategy `type` is 'Recreate'";
    errors.push(forbidden(STRATEGY.child('rollingUpdate'), reason));
  } else if (type !== 'RollingUpdate') {
    errors.push(notSupported(STRATEGY.child('type'), type, ['Recreate', 'RollingUpdate']));
  } else if (!rollingUpdate) {
    errors.push(required(STRATEGY.child('rollingUpdate'), 'this should be defaulted and never be nil'));
  } else {
    checkRollingUpdate(errors, rollingUpdate);
  }
}

function validate(deployment: DeploymentInput): FieldError[] {
  const errors = validateObjectMeta(deployment.metadata, RULES);
  const spec = deployment.spec ?? {};
  checkNotNegative(errors, SPEC, 'replicas', spec.replicas);
  checkSelectorAndTemplate(errors, spec);
  checkStrategy(errors, spec.strategy ?? {});
  checkNotNegative(errors, SPEC, 'minReadySeconds', spec.minReadySeconds);
  checkNotNegative(errors, SPEC, 'revisionHistoryLimit', spec.revisionHistoryLimit);
  checkNotNegative(errors, SPEC, 'progressDeadlineSeconds', spec.progressDeadlineSeconds);
  if (spec.progressDeadlineSeconds !== undefined && spec.progressDeadlineSeconds <= (spec.minReadySeconds ?? 0)) {
    const reason = 'must be greater than minReadySeconds';
    errors.push(invalid(SPEC.child('progressDeadlineSeconds'), spec.progressDeadlineSeconds, reason));
  }
  return errors;
}

const COUNTS = [
  'observedGeneration',
  'replicas',
  'updatedReplicas',
  'readyReplicas',
  'availableReplicas',
  'unavailableReplicas',
  'terminatingReplicas',
  'collisionCount',
] as const;

const PARTS = ['updatedReplicas', 'readyReplicas', 'availableReplicas'] as const;

function validateStatusUpdate({ status = {} }: DeploymentInput, previous: DeploymentInput): FieldError[] {
  const errors = checkReplicaStatus(status, COUNTS, PARTS);
  checkCollisionCount(errors, status, previous);
  return errors;
}

/** `kubectl rollout undo` copies all annotations that it does not know from the ReplicaSet. */
const NO_REPLICA_SET_STATE = {
  [REVISION_TIME]: undefined,
  [stackAnnotations.dataNode]: undefined,
  [COMPLETED_PODS]: undefined,
};

export const deployment = defineKind<DeploymentInput>({
  group: 'apps',
  version: 'v1',
  kind: 'Deployment',
  plural: 'deployments',
  shortNames: ['deploy'],
  categories: ['all'],
  subresources: [scaleSubresource, { name: 'status', kind: 'Deployment', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.apps.v1.Deployment',
  hasGeneration: true,

  applyDefaults,
  prepareForCreate(object) {
    object.status = {};
  },
  prepareForUpdate(next, previous) {
    next.status = previous.status;
    next.metadata = withState(next.metadata, NO_REPLICA_SET_STATE);
  },
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
    next.metadata.labels = previous.metadata.labels;
  },
  validate,
  validateUpdate: checkSelectorUnchanged,
  validateStatusUpdate,
  warningsOf: (object, previous) => [
    ...workloadNameWarnings(object, previous),
    ...templateWarnings(TEMPLATE, object.spec.template, object, previous),
  ],

  columns: [
    NAME_COLUMN,
    column('Ready', 'Ready pods out of the desired number.'),
    column('Up-to-date', 'Pods that have the latest template.'),
    column('Available', 'Pods that have been ready for minReadySeconds.'),
    AGE_COLUMN,
    ...templateColumns,
  ],
  cells({ metadata, spec, status = {} }, nowMs) {
    return [
      metadata.name,
      `${status.readyReplicas ?? 0}/${spec.replicas ?? 0}`,
      status.updatedReplicas ?? 0,
      status.availableReplicas ?? 0,
      ageOf(metadata.creationTimestamp, nowMs),
      ...templateCells(spec),
    ];
  },
});
