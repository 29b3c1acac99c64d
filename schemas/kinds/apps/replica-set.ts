/** ReplicaSets (apps/v1). */
import type { IReplicaSet } from '../../api/apps-v1.js';
import type { FieldError } from '../../errors.js';
import { ageOf } from '../../meta/human-duration.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { DefaultedObject } from '../input.js';
import { defaultPodTemplate } from '../pod/pod-defaults.js';
import { checkNotNegative } from '../pod/pod-field-rules.js';
import { SPEC } from '../pod/pod-path.js';
import { scaleSubresource } from '../scale.js';
import {
  checkReplicaStatus,
  checkSelectorAndTemplate,
  checkSelectorUnchanged,
  TEMPLATE,
  templateCells,
  templateColumns,
  templateWarnings,
  workloadNameWarnings,
} from '../pod/workload-template.js';

type ReplicaSetInput = DefaultedObject<IReplicaSet>;

const RULES = { namespaced: true, nameRule: dns1123Subdomain };

function validate(object: ReplicaSetInput): FieldError[] {
  const errors = validateObjectMeta(object.metadata, RULES);
  const spec = object.spec ?? {};
  checkNotNegative(errors, SPEC, 'replicas', spec.replicas);
  checkNotNegative(errors, SPEC, 'minReadySeconds', spec.minReadySeconds);
  checkSelectorAndTemplate(errors, spec);
  return errors;
}

const COUNTS = [
  'replicas',
  'fullyLabeledReplicas',
  'readyReplicas',
  'availableReplicas',
  'terminatingReplicas',
  'observedGeneration',
] as const;

const PARTS = ['fullyLabeledReplicas', 'readyReplicas', 'availableReplicas'] as const;

function validateStatusUpdate({ status = {} }: ReplicaSetInput): FieldError[] {
  return checkReplicaStatus(status, COUNTS, PARTS);
}

export const replicaSet = defineKind<ReplicaSetInput>({
  group: 'apps',
  version: 'v1',
  kind: 'ReplicaSet',
  plural: 'replicasets',
  shortNames: ['rs'],
  categories: ['all'],
  subresources: [scaleSubresource, { name: 'status', kind: 'ReplicaSet', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.apps.v1.ReplicaSet',
  hasGeneration: true,
  selectableFields: {
    'status.replicas': ({ status }) => String(status?.replicas ?? 0),
  },

  applyDefaults(object) {
    object.spec ??= {};
    object.spec.replicas ??= 1;
    object.spec.template ??= {};
    defaultPodTemplate(object.spec.template);
  },
  prepareForCreate(object) {
    object.status = { replicas: 0 };
  },
  prepareForUpdate(next, previous) {
    next.status = previous.status;
  },
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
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
    column('Desired', 'Desired number of pods.', 'integer'),
    column('Current', 'Current number of pods.', 'integer'),
    column('Ready', 'Number of ready pods.', 'integer'),
    AGE_COLUMN,
    ...templateColumns,
  ],
  cells({ metadata, spec, status = {} }, nowMs) {
    return [
      metadata.name,
      spec.replicas ?? 0,
      status.replicas ?? 0,
      status.readyReplicas ?? 0,
      ageOf(metadata.creationTimestamp, nowMs),
      ...templateCells(spec),
    ];
  },
});
