/** Jobs (batch/v1). */
import type { IJob, IJobSpec } from '../../api/batch-v1.js';
import type { FieldError } from '../../errors.js';
import { conditionOf } from '../../meta/conditions.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, required } from '../../meta/field-errors.js';
import { durationSince } from '../../meta/human-duration.js';
import { matchesSelector, validateLabelSelector } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { Input, InputObject, JobInput } from '../input.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { METADATA, SPEC } from '../pod/pod-path.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import { withObjectErrorsFirst } from '../update-order.js';
import {
  checkSelected,
  SELECTOR,
  printableSelector,
  TEMPLATE,
  templateCells,
  templateColumns,
  workloadNameWarnings,
} from '../pod/workload-template.js';
import { checkJobSpec, defaultJobSpec } from './job-spec.js';
import { validateJobStatusUpdate } from './job-status.js';
import { checkJobTemplateUpdate } from './job-template-update.js';
import { jobSpecWarnings } from './job-warnings.js';

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const CONTROLLER_UID = 'batch.kubernetes.io/controller-uid';
const LABELS = TEMPLATE.child('metadata').child('labels');

/**
 * The labels that identify this Job's pods, including the legacy keys, in the order in which Kubernetes checks them.
 */
const ownLabels = ({
  metadata: { uid, name = '' },
}: {
  metadata: { uid: string; name?: string };
}): Record<string, string> => ({
  'controller-uid': uid,
  'job-name': name,
  [CONTROLLER_UID]: uid,
  'batch.kubernetes.io/job-name': name,
});

function generateSelector(object: JobInput): void {
  const { spec } = object;
  const { metadata } = spec.template ?? {};
  const labels = { ...ownLabels(object), ...metadata?.labels };
  const matchLabels = { [CONTROLLER_UID]: object.metadata.uid, ...spec.selector?.matchLabels };
  spec.template = { ...spec.template, metadata: { ...metadata, labels } };
  spec.selector = { ...spec.selector, matchLabels };
}

function applyDefaults(object: InputObject<IJob>): void {
  object.spec ??= {};
  defaultJobSpec(object.spec);
  const { labels } = object.spec.template?.metadata ?? {};
  const { metadata } = object;
  if (labels && Object.keys(metadata.labels ?? {}).length === 0) metadata.labels = { ...labels };
}

function checkGenerated(errors: Errors, object: JobInput): void {
  const { selector, template, manualSelector } = object.spec;
  if (manualSelector || !selector) return;
  const expected = ownLabels(object);
  const labels = template?.metadata?.labels ?? {};
  for (const [key, value] of Object.entries(expected)) {
    const reason = `must be '${value}'`;
    if (!Object.hasOwn(labels, key)) errors.push(required(LABELS.key(key), reason));
    else if (labels[key] !== value) errors.push(invalid(LABELS.key(key), labels, reason));
  }
  if (validateLabelSelector(selector, '').length === 0 && !matchesSelector(selector, expected)) {
    errors.push(invalid(SELECTOR, printableSelector(selector), '`selector` not auto-generated'));
  }
}

/** The hostnames of an Indexed Job's pods include their index. */
function checkHostnames(errors: Errors, { metadata: { name }, spec }: JobInput): void {
  if (spec.completionMode !== 'Indexed' || spec.completions === undefined || spec.completions <= 0) return;
  const last = `${name}-${spec.completions - 1}`;
  if (dns1123Label(last).length === 0) return;
  const reason = `will not able to create pod with invalid DNS label: ${last}`;
  errors.push(invalid(METADATA.child('name'), name, reason));
}

function validate(object: JobInput): FieldError[] {
  const errors = validateObjectMeta(object.metadata, RULES);
  const { spec } = object;
  checkGenerated(errors, object);
  checkJobSpec(errors, SPEC, spec);
  const found = validateLabelSelector(spec.selector, 'spec.selector');
  if (!spec.selector) errors.push(required(SELECTOR));
  errors.push(...found);
  if (found.length === 0) checkSelected(errors, spec);
  checkHostnames(errors, object);
  return errors;
}

function checkUnchanged(
  errors: Errors,
  next: Input<IJobSpec>,
  previous: Input<IJobSpec>,
  ...fields: readonly (keyof IJobSpec)[]
): void {
  for (const field of fields) {
    if (deepEqual(next[field], previous[field])) continue;
    errors.push(invalid(SPEC.child(field), next[field], IMMUTABLE));
  }
}

function validateChange(next: JobInput, previous: JobInput): FieldError[] {
  const errors: Errors = [];
  const [after, before] = [next.spec, previous.spec];
  if (after.completionMode !== 'Indexed') checkUnchanged(errors, after, before, 'completions');
  else if (after.completions !== before.completions && after.completions !== after.parallelism) {
    const reason = 'can only be modified in tandem with spec.parallelism';
    if (after.completions !== undefined) errors.push(invalid(SPEC.child('completions'), after.completions, reason));
  }
  checkUnchanged(errors, after, before, 'selector');
  checkJobTemplateUpdate(errors, SPEC, next, previous);
  const others = ['completionMode', 'podFailurePolicy', 'backoffLimitPerIndex', 'managedBy', 'successPolicy'] as const;
  checkUnchanged(errors, after, before, ...others);
  return errors;
}

/** The first of these conditions that is True is shown as the Job's status. */
function statusOf({ metadata, status = {} }: JobInput): string {
  const conditionFor = (type: string) => conditionOf(status.conditions, type)?.status === 'True';
  const ended = ['Complete', 'Failed'].find(conditionFor);
  if (ended) return ended;
  if (metadata.deletionTimestamp) return 'Terminating';
  return ['Suspended', 'FailureTarget', 'SuccessCriteriaMet'].find(conditionFor) ?? 'Running';
}

function completionsOf({ spec, status }: JobInput): string {
  const succeeded = status?.succeeded ?? 0;
  if (spec.completions !== undefined) return `${succeeded}/${spec.completions}`;
  return (spec.parallelism ?? 0) > 1 ? `${succeeded}/1 of ${spec.parallelism}` : `${succeeded}/1`;
}

function durationOf({ status = {} }: JobInput, nowMs: number): string {
  const { startTime, completionTime } = status;
  if (!startTime) return '';
  return durationSince(Date.parse(startTime), completionTime ? Date.parse(completionTime) : nowMs);
}

export const job = defineKind<JobInput>({
  group: 'batch',
  version: 'v1',
  kind: 'Job',
  plural: 'jobs',
  categories: ['all'],
  subresources: [{ name: 'status', kind: 'Job', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.batch.v1.Job',
  hasGeneration: true,
  orphansByDefault: true,
  orphanWarning:
    'child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning',
  selectableFields: { 'status.successful': ({ status }) => String(status?.succeeded ?? 0) },
  applyDefaults,
  prepareForCreate(object) {
    object.status = {};
    object.spec ??= {};
    if (!object.spec.manualSelector) generateSelector(object);
  },
  ...STATUS_SUBRESOURCE_RULES,
  validate,
  validateUpdate: withObjectErrorsFirst(validate, validateChange),
  validateStatusUpdate: validateJobStatusUpdate,
  warningsOf: (object, previous) => [
    ...workloadNameWarnings(object, previous),
    ...jobSpecWarnings(SPEC, object.spec, object, previous),
  ],
  columns: [
    NAME_COLUMN,
    column('Status', 'Whether the job is running, or how it finished.'),
    column('Completions', 'Succeeded pods out of the required number.'),
    column('Duration', 'How long the job has run.'),
    AGE_COLUMN,
    ...templateColumns,
  ],
  cells: (object, nowMs) => [
    object.metadata.name,
    statusOf(object),
    completionsOf(object),
    durationOf(object, nowMs),
    ageCell(object, nowMs),
    ...templateCells(object.spec),
  ],
});
