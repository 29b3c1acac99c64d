/** DaemonSets (apps/v1). */
import type { IDaemonSet, IDaemonSetUpdateStrategy, IRollingUpdateDaemonSet } from '../../api/apps-v1.js';
import type { FieldError } from '../../errors.js';
import { parseInteger } from '../../go/numbers.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { invalid, notSupported, required } from '../../meta/field-errors.js';
import { formatLabels, validateLabelSelector } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { DefaultedObject, Input, InputObject } from '../input.js';
import { amountOf, checkIntOrPercent, checkAtMost100Percent } from '../int-or-percent.js';
import { defaultPodTemplate } from '../pod/pod-defaults.js';
import { checkNotNegative, type Errors } from '../pod/pod-field-rules.js';
import { SPEC, STATUS } from '../pod/pod-path.js';
import { checkLongRunningTemplate } from '../pod/pod-validation.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import {
  checkCollisionCount,
  checkNotEmpty,
  checkSelected,
  checkSelectorUnchanged,
  TEMPLATE,
  templateCells,
  templateColumns,
  templateWarnings,
} from '../pod/workload-template.js';

type DaemonSetInput = DefaultedObject<IDaemonSet>;

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const STRATEGY = SPEC.child('updateStrategy');
/** Counts changes to the template. It replaces a former spec field. */
const TEMPLATE_GENERATION = 'deprecated.daemonset.template.generation';

function applyDefaults(object: InputObject<IDaemonSet>): void {
  const spec = (object.spec ??= {});
  const strategy = (spec.updateStrategy ??= {});
  strategy.type ||= 'RollingUpdate';
  if (strategy.type === 'RollingUpdate') {
    strategy.rollingUpdate ??= {};
    strategy.rollingUpdate.maxUnavailable ??= 1;
    strategy.rollingUpdate.maxSurge ??= 0;
  }
  spec.revisionHistoryLimit ??= 10;
  spec.template ??= {};
  defaultPodTemplate(spec.template);
  // Kubernetes adds the annotation while it decodes a request, so the writer owns it.
  if (object.metadata.annotations?.[TEMPLATE_GENERATION] === undefined) setTemplateGeneration(object, 0);
}

const templateGenerationOf = ({ metadata }: DaemonSetInput): number =>
  Number(parseInteger(metadata.annotations?.[TEMPLATE_GENERATION] ?? '') ?? 0);

function setTemplateGeneration({ metadata }: Pick<DaemonSetInput, 'metadata'>, generation: number): void {
  metadata.annotations = { ...metadata.annotations, [TEMPLATE_GENERATION]: String(generation) };
}

function checkRollingUpdate(
  errors: Errors,
  { maxUnavailable = 0, maxSurge = 0 }: Input<IRollingUpdateDaemonSet>,
): void {
  const path = STRATEGY.child('rollingUpdate');
  const [unavailable, surge] = [path.child('maxUnavailable'), path.child('maxSurge')];
  checkIntOrPercent(errors, unavailable, maxUnavailable);
  checkIntOrPercent(errors, surge, maxSurge);
  checkAtMost100Percent(errors, unavailable, maxUnavailable);
  checkAtMost100Percent(errors, surge, maxSurge);
  const [hasUnavailable, hasSurge] = [amountOf(maxUnavailable) !== 0, amountOf(maxSurge) !== 0];
  if (hasUnavailable && hasSurge) {
    errors.push(invalid(surge, maxSurge, 'may not be set when maxUnavailable is non-zero'));
  } else if (!hasUnavailable && !hasSurge) {
    errors.push(required(unavailable, 'cannot be 0 when maxSurge is 0'));
  }
}

function checkStrategy(errors: Errors, strategy: Input<IDaemonSetUpdateStrategy>): void {
  if (strategy.type === 'OnDelete') return;
  if (strategy.type !== 'RollingUpdate') {
    errors.push(notSupported(STRATEGY, strategy, ['RollingUpdate', 'OnDelete']));
  } else if (!strategy.rollingUpdate) errors.push(required(STRATEGY.child('rollingUpdate')));
  else checkRollingUpdate(errors, strategy.rollingUpdate);
}

function validate({ metadata, spec }: DaemonSetInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const found = validateLabelSelector(spec.selector, 'spec.selector');
  errors.push(...found);
  if (found.length === 0) checkSelected(errors, spec);
  checkNotEmpty(errors, spec.selector, 'daemonset');
  checkLongRunningTemplate(errors, TEMPLATE, spec.template ?? {}, 'DaemonSet');
  checkNotNegative(errors, SPEC, 'minReadySeconds', spec.minReadySeconds);
  checkStrategy(errors, spec.updateStrategy ?? {});
  checkNotNegative(errors, SPEC, 'revisionHistoryLimit', spec.revisionHistoryLimit);
  return errors;
}

const ALWAYS_SHOWN = ['currentNumberScheduled', 'numberMisscheduled', 'desiredNumberScheduled', 'numberReady'] as const;
const COUNTS = [
  ...ALWAYS_SHOWN,
  'observedGeneration',
  'updatedNumberScheduled',
  'numberAvailable',
  'numberUnavailable',
  'collisionCount',
] as const;

export const daemonSet = defineKind<DaemonSetInput>({
  group: 'apps',
  version: 'v1',
  kind: 'DaemonSet',
  plural: 'daemonsets',
  shortNames: ['ds'],
  categories: ['all'],
  subresources: [{ name: 'status', kind: 'DaemonSet', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.apps.v1.DaemonSet',
  hasGeneration: true,

  applyDefaults,
  prepareForCreate(object) {
    object.status = Object.fromEntries(ALWAYS_SHOWN.map((field) => [field, 0]));
    setTemplateGeneration(object, Math.max(1, templateGenerationOf(object)));
  },
  prepareForUpdate(next, previous) {
    STATUS_SUBRESOURCE_RULES.prepareForUpdate(next, previous);
    applyDefaults(next); // A template that only lacks its defaults has not changed.
    const isSame = deepEqual(next.spec.template, previous.spec.template);
    setTemplateGeneration(next, templateGenerationOf(previous) + (isSame ? 0 : 1));
  },
  prepareForStatusUpdate(next, previous) {
    STATUS_SUBRESOURCE_RULES.prepareForStatusUpdate(next, previous);
    setTemplateGeneration(next, templateGenerationOf(previous));
  },
  validate,
  validateUpdate: checkSelectorUnchanged,
  validateStatusUpdate({ status = {} }, previous) {
    const errors: Errors = [];
    for (const field of COUNTS) checkNotNegative(errors, STATUS, field, status[field]);
    checkCollisionCount(errors, status, previous);
    return errors;
  },
  warningsOf: (object, previous) => templateWarnings(TEMPLATE, object.spec.template, object, previous),

  columns: [
    NAME_COLUMN,
    column('Desired', 'Number of nodes that should run a pod.', 'integer'),
    column('Current', 'Number of nodes that should run a pod and do.', 'integer'),
    column('Ready', 'Nodes whose pod is ready.', 'integer'),
    column('Up-to-date', 'Nodes whose pod has the latest template.', 'integer'),
    column('Available', 'Nodes whose pod has been ready for minReadySeconds.', 'integer'),
    column('Node Selector', 'Labels that select the nodes that run a pod.'),
    AGE_COLUMN,
    ...templateColumns,
  ],
  cells: (object, nowMs) => {
    const { status = {}, spec } = object;
    return [
      object.metadata.name,
      status.desiredNumberScheduled ?? 0,
      status.currentNumberScheduled ?? 0,
      status.numberReady ?? 0,
      status.updatedNumberScheduled ?? 0,
      status.numberAvailable ?? 0,
      formatLabels(spec.template?.spec?.nodeSelector),
      ageCell(object, nowMs),
      ...templateCells(spec),
    ];
  },
});
