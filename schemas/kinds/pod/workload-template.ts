/** Validation and table columns for the selector and pod template that all workloads have. */
import type { IPodTemplateSpec } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, required } from '../../meta/field-errors.js';
import {
  formatLabelSelector,
  matchesSelector,
  validateLabelSelector,
  type SelectorInput,
} from '../../meta/label-selector.js';
import { wideColumn } from '../define-kind.js';
import type { HasMetadata, Input } from '../input.js';
import type { Cell, Column } from '../kind.js';
import { dns1123Label } from '../../meta/names.js';
import { checkNotNegative, type Errors } from './pod-field-rules.js';
import { type Path, SPEC, STATUS } from './pod-path.js';
import { checkLongRunningTemplate } from './pod-validation.js';
import { unsupportedFieldWarnings } from './pod-unsupported-fields.js';
import { podSpecWarnings, annotationWarnings, withoutRepeatedPaths } from './pod-warnings.js';
import { appArmorWarnings } from './pod-apparmor.js';

export const POD_TEMPLATE_SCHEMA = 'io.k8s.api.core.v1.PodTemplateSpec';
export const TEMPLATE = SPEC.child('template');
export const SELECTOR = SPEC.child('selector');

interface WorkloadSpec {
  readonly selector?: SelectorInput;
  readonly template?: Input<IPodTemplateSpec>;
}

interface Workload {
  readonly spec: WorkloadSpec;
}

interface Collisions {
  readonly collisionCount?: number;
}

/** A status with the given count fields. */
type Counts<Field extends string> = Readonly<Partial<Record<Field | ReplicaCount, number>>>;
type ReplicaCount = 'replicas' | 'readyReplicas' | 'availableReplicas';

/** Whether the selector is `{}`. */
const isEmpty = ({ matchLabels = {}, matchExpressions = [] }: SelectorInput): boolean =>
  Object.keys(matchLabels).length + matchExpressions.length === 0;

const sortLabels = (labels: object) => Object.fromEntries(Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1)));

/** Returns the selector as error messages print it: with sorted labels, and with each expression's required fields. */
export function printableSelector({ matchLabels, matchExpressions }: SelectorInput): object {
  const expressions = matchExpressions?.map((expression: object) => ({ key: '', operator: '', ...expression }));
  return {
    ...(matchLabels && { matchLabels: sortLabels(matchLabels) }),
    ...(expressions && { matchExpressions: expressions }),
  };
}

/** `workload` is the kind's name in Kubernetes' message. */
export function checkNotEmpty(errors: Errors, selector: SelectorInput | undefined, workload: string): void {
  if (selector && isEmpty(selector))
    errors.push(invalid(SELECTOR, selector, `empty selector is invalid for ${workload}`));
}

/** The selector must match the template's labels. An absent selector matches nothing. */
export function checkSelected(errors: Errors, spec: WorkloadSpec): void {
  const { labels } = spec.template?.metadata ?? {};
  if (matchesSelector(spec.selector, labels)) return;
  const at = TEMPLATE.child('metadata').child('labels');
  errors.push(invalid(at, labels ? sortLabels(labels) : null, '`selector` does not match template `labels`'));
}

export interface SelectorMessages {
  /** The kind's name in the error about an empty selector. */
  readonly workload: string;
  /** The additional error detail for an invalid selector. */
  readonly unusable: string;
}

/** Validates the required `spec.selector`. Returns true if the template can be validated too. */
export function checkSelector(errors: Errors, spec: WorkloadSpec, { workload, unusable }: SelectorMessages): boolean {
  const { selector } = spec;
  const found = validateLabelSelector(selector, 'spec.selector');
  errors.push(...found);
  if (!selector) errors.push(required(SELECTOR));
  checkNotEmpty(errors, selector, workload);
  if (found.length > 0) errors.push(invalid(SELECTOR, printableSelector(selector ?? {}), unusable));
  else checkSelected(errors, spec);
  return found.length === 0;
}

/** `spec.selector` and `spec.template` of Deployments and ReplicaSets. */
export function checkSelectorAndTemplate(errors: Errors, spec: WorkloadSpec): void {
  const isUsable = checkSelector(errors, spec, { workload: 'deployment', unusable: 'invalid label selector' });
  if (isUsable) checkLongRunningTemplate(errors, TEMPLATE, spec.template ?? {});
}

export function checkSelectorUnchanged(next: Workload, previous: Workload): FieldError[] {
  const { selector } = next.spec;
  return deepEqual(selector, previous.spec.selector)
    ? []
    : [invalid(SELECTOR, selector && printableSelector(selector), IMMUTABLE)];
}

function checkNotAbove<Field extends string>(
  errors: Errors,
  status: Readonly<Partial<Record<Field, number>>>,
  field: Field,
  max: number | undefined,
  maxName: string,
): void {
  const value = status[field] ?? 0;
  if (value > (max ?? 0)) errors.push(invalid(STATUS.child(field), value, `cannot be greater than ${maxName}`));
}

/**
 * `counts` must not be negative, `parts` must not exceed `replicas`, and available replicas must not exceed ready ones.
 */
export function checkReplicaStatus<Field extends string>(
  status: Counts<NoInfer<Field>>,
  counts: readonly Field[],
  parts: readonly Field[],
  readyName = 'readyReplicas',
): Errors {
  const errors: Errors = [];
  for (const field of counts) checkNotNegative(errors, STATUS, field, status[field]);
  for (const field of parts) checkNotAbove(errors, status, field, status.replicas, 'status.replicas');
  checkNotAbove(errors, status, 'availableReplicas', status.readyReplicas, readyName);
  return errors;
}

/** The count of name hash collisions must never decrease. */
export function checkCollisionCount(errors: Errors, status: Collisions, previous: { status?: Collisions }): void {
  const before = previous.status?.collisionCount;
  if (before === undefined || (status.collisionCount ?? -1) >= before) return;
  errors.push(invalid(STATUS.child('collisionCount'), status.collisionCount ?? 0, 'cannot be decremented'));
}

/** Returns warnings about the pod template at `path`. For an update, only if it increased metadata.generation. */
export function templateWarnings(
  path: Path,
  template: Input<IPodTemplateSpec> | undefined,
  object: HasMetadata,
  previous?: HasMetadata,
): string[] {
  if (previous && previous.metadata.generation === object.metadata.generation) return [];
  const ofAnnotations = annotationWarnings(`${path}.`, template?.metadata?.annotations, template?.spec);
  return [
    ...ofAnnotations,
    ...appArmorWarnings(`${path}.`, template ?? {}),
    ...podSpecWarnings(path.child('spec'), template?.spec),
    ...withoutRepeatedPaths(unsupportedFieldWarnings(template, path), ofAnnotations),
  ];
}

export const containerColumns: readonly Column[] = [
  wideColumn('Containers', 'Names of the containers in the template.'),
  wideColumn('Images', 'Images of the containers in the template.'),
];

/** In the order of `containerColumns`. */
export function containerCells(template: Input<IPodTemplateSpec> | undefined): Cell[] {
  const containers = template?.spec?.containers ?? [];
  const listed = (field: 'name' | 'image') => containers.map((container) => container[field] ?? '').join(',');
  return [listed('name'), listed('image')];
}

export const templateColumns: readonly Column[] = [
  ...containerColumns,
  wideColumn('Selector', 'Label selector for the pods, which must match the template.'),
];

/** In the order of `templateColumns`. */
export const templateCells = ({ template, selector }: WorkloadSpec): Cell[] => [
  ...containerCells(template),
  formatLabelSelector(selector),
];

/** Warnings about the name of a new object whose pods are named after it. */
export function workloadNameWarnings({ metadata: { name } }: HasMetadata, previous?: HasMetadata): string[] {
  const messages = previous ? [] : dns1123Label(name);
  if (messages.length === 0) return [];
  const text =
    'this is used in Pod names and hostnames, which can result in surprising behavior; a DNS label is recommended';
  return [`metadata.name: ${text}: [${messages.join(' ')}]`];
}
