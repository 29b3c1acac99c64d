/** StatefulSets (apps/v1). */
import type { IStatefulSet, IStatefulSetSpec } from '../../api/apps-v1.js';
import type { IPersistentVolumeClaim } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import type { DefaultedObject, Input, InputObject } from '../input.js';
import { claimSpecWarnings, defaultClaimSpec } from '../pod/claim-spec.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { defaultPodTemplate } from '../pod/pod-defaults.js';
import { scaleSubresource } from '../scale.js';
import { CLAIMS, validateStatefulSet, validateStatefulSetUpdate } from './stateful-set-validation.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import {
  checkCollisionCount,
  checkReplicaStatus,
  containerCells,
  containerColumns,
  TEMPLATE,
  templateWarnings,
} from '../pod/workload-template.js';

type StatefulSetInput = DefaultedObject<IStatefulSet>;

/** An embedded claim gets the same defaults as a stored one. */
function defaultClaim(claim: Input<IPersistentVolumeClaim>): void {
  if (claim.kind !== 'PersistentVolumeClaim') claim.kind = 'PersistentVolumeClaim';
  if (claim.apiVersion !== 'v1') claim.apiVersion = 'v1';
  claim.spec ??= {};
  defaultClaimSpec(claim.spec);
  claim.status ??= {};
  claim.status.phase ??= 'Pending';
}

function defaultStrategy(spec: Input<IStatefulSetSpec>): void {
  const strategy = (spec.updateStrategy ??= {});
  if (!strategy.type) {
    strategy.type = 'RollingUpdate';
    strategy.rollingUpdate ??= {};
  }
  if (strategy.type === 'RollingUpdate' && strategy.rollingUpdate) strategy.rollingUpdate.partition ??= 0;
}

function applyDefaults(object: InputObject<IStatefulSet>): void {
  const spec = (object.spec ??= {});
  spec.podManagementPolicy ||= 'OrderedReady';
  defaultStrategy(spec);
  const retention = (spec.persistentVolumeClaimRetentionPolicy ??= {});
  retention.whenDeleted ||= 'Retain';
  retention.whenScaled ||= 'Retain';
  spec.replicas ??= 1;
  spec.revisionHistoryLimit ??= 10;
  spec.template ??= {};
  defaultPodTemplate(spec.template);
  for (const claim of spec.volumeClaimTemplates ?? []) defaultClaim(claim);
  const { type, rollingUpdate } = spec.updateStrategy!;
  // A stored spec may lack this default, and may be shared, so it is copied.
  if (type === 'RollingUpdate' && rollingUpdate && rollingUpdate.maxUnavailable === undefined)
    object.spec = { ...spec, updateStrategy: { type, rollingUpdate: { ...rollingUpdate, maxUnavailable: 1 } } };
}

const PARTS = ['readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas'] as const;
const COUNTS = ['replicas', ...PARTS, 'observedGeneration', 'collisionCount'] as const;

function validateStatusUpdate({ status = {} }: StatefulSetInput, previous: StatefulSetInput): FieldError[] {
  const errors = checkReplicaStatus(status, COUNTS, PARTS, 'status.readyReplicas');
  checkCollisionCount(errors, status, previous);
  return errors;
}

function warningsOf(object: StatefulSetInput, previous?: StatefulSetInput): string[] {
  const { template, volumeClaimTemplates = [], revisionHistoryLimit } = object.spec;
  const warnings = templateWarnings(TEMPLATE, template, object, previous);
  volumeClaimTemplates.forEach((claim, i) => {
    warnings.push(...claimSpecWarnings(CLAIMS.index(i), claim.spec ?? {}));
  });
  if (revisionHistoryLimit !== undefined && revisionHistoryLimit < 0) {
    const text = 'a negative value retains all historical revisions; a value >= 0 is recommended';
    warnings.push(`spec.revisionHistoryLimit: ${text}`);
  }
  return warnings;
}

export const statefulSet = defineKind<StatefulSetInput>({
  group: 'apps',
  version: 'v1',
  kind: 'StatefulSet',
  plural: 'statefulsets',
  shortNames: ['sts'],
  categories: ['all'],
  subresources: [scaleSubresource, { name: 'status', kind: 'StatefulSet', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.apps.v1.StatefulSet',
  hasGeneration: true,

  applyDefaults,
  prepareForCreate(object) {
    object.status = { replicas: 0, availableReplicas: 0 };
  },
  ...STATUS_SUBRESOURCE_RULES,
  validate: validateStatefulSet,
  validateUpdate: validateStatefulSetUpdate,
  validateStatusUpdate,
  warningsOf,

  columns: [NAME_COLUMN, column('Ready', 'Ready pods out of the desired number.'), AGE_COLUMN, ...containerColumns],
  cells: (object, nowMs) => [
    object.metadata.name,
    `${object.status?.readyReplicas ?? 0}/${object.spec.replicas ?? 0}`,
    ageCell(object, nowMs),
    ...containerCells(object.spec.template),
  ],
});
