/** What workloads have in common: a selector, a template, and how they are shown. */
import type { IPodTemplateSpec } from 'kubernetes-models/v1';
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
import { checkNotNegative, type Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC, STATUS } from '../pod/pod-path.js';
import { checkLastingTemplate } from '../pod/pod-validation.js';
import { unsupportedFieldWarnings } from '../pod/pod-unsupported-fields.js';
import { podSpecWarnings } from '../pod/pod-warnings.js';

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

/** A status with the counts that are named. */
type Counts<Field extends string> = Readonly<Partial<Record<Field | ReplicaCount, number>>>;
type ReplicaCount = 'replicas' | 'readyReplicas' | 'availableReplicas';

/** Selects nothing: `{}`. */
const isEmpty = ({ matchLabels = {}, matchExpressions = [] }: SelectorInput): boolean =>
  Object.keys(matchLabels).length + matchExpressions.length === 0;

const sorted = (labels: object) => Object.fromEntries(Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1)));

/** A selector as messages print it: labels in order, and expressions with all that they need. */
export function shownSelector({ matchLabels, matchExpressions }: SelectorInput): object {
  const expressions = matchExpressions?.map((one: object) => ({ key: '', operator: '', ...one }));
  return {
    ...(matchLabels && { matchLabels: sorted(matchLabels) }),
    ...(expressions && { matchExpressions: expressions }),
  };
}

/** `workload` is what Kubernetes' message calls the kind. */
export function checkNotEmpty(errors: Errors, selector: SelectorInput | undefined, workload: string): void {
  if (selector && isEmpty(selector))
    errors.push(invalid(SELECTOR, selector, `empty selector is invalid for ${workload}`));
}

/** The template's labels are selected; without a selector nothing is. */
export function checkSelected(errors: Errors, spec: WorkloadSpec): void {
  const { labels } = spec.template?.metadata ?? {};
  if (matchesSelector(spec.selector, labels)) return;
  const at = TEMPLATE.child('metadata').child('labels');
  errors.push(invalid(at, labels ? sorted(labels) : null, '`selector` does not match template `labels`'));
}

export interface SelectorWords {
  /** What the kind is called where its selector is empty. */
  readonly workload: string;
  /** What else is said of a selector with errors. */
  readonly unusable: string;
}

/** `spec.selector`, which must be there. True if the template can be looked at too. */
export function checkSelector(errors: Errors, spec: WorkloadSpec, { workload, unusable }: SelectorWords): boolean {
  const { selector } = spec;
  const found = validateLabelSelector(selector, 'spec.selector');
  errors.push(...found);
  if (!selector) errors.push(required(SELECTOR));
  checkNotEmpty(errors, selector, workload);
  if (found.length > 0) errors.push(invalid(SELECTOR, shownSelector(selector ?? {}), unusable));
  else checkSelected(errors, spec);
  return found.length === 0;
}

/** `spec.selector` and `spec.template` of Deployments and ReplicaSets. */
export function checkSelectorAndTemplate(errors: Errors, spec: WorkloadSpec): void {
  const isUsable = checkSelector(errors, spec, { workload: 'deployment', unusable: 'invalid label selector' });
  if (isUsable) checkLastingTemplate(errors, TEMPLATE, spec.template ?? {});
}

export function checkSelectorUnchanged(next: Workload, previous: Workload): FieldError[] {
  const { selector } = next.spec;
  return deepEqual(selector, previous.spec.selector)
    ? []
    : [invalid(SELECTOR, selector && shownSelector(selector), IMMUTABLE)];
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

/** `counts` are not negative; `parts`, ready and available replicas are not more than all, and the available ones not more than the ready ones. */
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

/** Names that were taken by chance: the count of them only grows. */
export function checkCollisionCount(errors: Errors, status: Collisions, previous: { status?: Collisions }): void {
  const before = previous.status?.collisionCount;
  if (before === undefined || (status.collisionCount ?? -1) >= before) return;
  errors.push(invalid(STATUS.child('collisionCount'), status.collisionCount ?? 0, 'cannot be decremented'));
}

/** Warnings about the pod template at `path`. An update gets them only if it has raised the object's metadata.generation. */
export function templateWarnings(
  path: Path,
  template: Input<IPodTemplateSpec> | undefined,
  object: HasMetadata,
  previous?: HasMetadata,
): string[] {
  if (previous && previous.metadata.generation === object.metadata.generation) return [];
  return [...podSpecWarnings(path.child('spec'), template?.spec), ...unsupportedFieldWarnings(template, path)];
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
  wideColumn('Selector', 'Labels of the pods that are counted; the template has them.'),
];

/** In the order of `templateColumns`. */
export const templateCells = ({ template, selector }: WorkloadSpec): Cell[] => [
  ...containerCells(template),
  formatLabelSelector(selector),
];
