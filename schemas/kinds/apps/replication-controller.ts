/** v1 ReplicationController: the predecessor of ReplicaSet, with equality-based selectors only. */
import type { IReplicationController } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { invalid, required } from '../../meta/field-errors.js';
import { containsLabels, formatLabels } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { DefaultedObject, InputObject } from '../input.js';
import { defaultPodTemplate } from '../pod/pod-defaults.js';
import { checkNotNegative } from '../pod/pod-field-rules.js';
import { SPEC } from '../pod/pod-path.js';
import { checkLongRunningTemplate } from '../pod/pod-validation.js';
import { scaleSubresource } from '../scale.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import {
  checkReplicaStatus,
  containerCells,
  SELECTOR,
  TEMPLATE,
  templateColumns,
  templateWarnings,
  workloadNameWarnings,
} from '../pod/workload-template.js';

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const isEmpty = (labels: object | undefined) => Object.keys(labels ?? {}).length === 0;

/** The selector and the controller's own labels default to the template's labels. */
function applyDefaults(object: InputObject<IReplicationController>): void {
  const spec = (object.spec ??= {});
  spec.replicas ??= 1;
  if (!spec.template) return;
  defaultPodTemplate(spec.template);
  const { labels } = spec.template.metadata ?? {};
  if (!labels) return;
  if (isEmpty(spec.selector)) spec.selector = { ...labels };
  if (isEmpty(object.metadata.labels)) object.metadata.labels = { ...labels };
}

function validate({ metadata, spec }: DefaultedObject<IReplicationController>): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { selector, template } = spec;
  checkNotNegative(errors, SPEC, 'minReadySeconds', spec.minReadySeconds);
  if (isEmpty(selector)) errors.push(required(SELECTOR));
  checkNotNegative(errors, SPEC, 'replicas', spec.replicas);
  if (!template) {
    errors.push(required(TEMPLATE));
    return errors;
  }
  const { labels } = template.metadata ?? {};
  if (!containsLabels(selector, labels ?? {})) {
    const at = TEMPLATE.child('metadata').child('labels');
    errors.push(invalid(at, labels ?? null, '`selector` does not match template `labels`'));
  }
  checkLongRunningTemplate(errors, TEMPLATE, template, 'ReplicationController');
  return errors;
}

const PARTS = ['fullyLabeledReplicas', 'readyReplicas', 'availableReplicas'] as const;
const COUNTS = ['replicas', ...PARTS, 'observedGeneration'] as const;

export const replicationController = defineKind<DefaultedObject<IReplicationController>>({
  group: '',
  version: 'v1',
  kind: 'ReplicationController',
  plural: 'replicationcontrollers',
  shortNames: ['rc'],
  categories: ['all'],
  subresources: [scaleSubresource, { name: 'status', kind: 'ReplicationController', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.core.v1.ReplicationController',
  hasGeneration: true,
  orphansByDefault: true,
  selectableFields: { 'status.replicas': ({ status }) => String(status?.replicas ?? 0) },
  applyDefaults,
  prepareForCreate(object) {
    object.status = { replicas: 0 };
  },
  ...STATUS_SUBRESOURCE_RULES,
  validate,
  validateStatusUpdate: ({ status = {} }) => checkReplicaStatus(status, COUNTS, PARTS),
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
  cells: ({ metadata, spec, status = {} }, nowMs) => [
    metadata.name,
    spec.replicas ?? 0,
    status.replicas ?? 0,
    status.readyReplicas ?? 0,
    ageCell({ metadata }, nowMs),
    ...containerCells(spec.template),
    formatLabels(spec.selector),
  ],
});
