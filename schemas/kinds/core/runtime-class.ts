/** node.k8s.io/v1 RuntimeClass. */
import type { IRuntimeClass } from '../../api/node-v1.js';
import type { FieldError } from '../../errors.js';
import { duplicate, IMMUTABLE, invalid, pushInvalid, required } from '../../meta/field-errors.js';
import { validateLabels } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject, Toleration } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { Path } from '../pod/pod-path.js';
import { checkOverhead } from '../pod/pod-resources.js';
import { checkTolerations } from '../pod/pod-scheduling.js';

export type RuntimeClass = Omit<IRuntimeClass, 'metadata'> & KubeObject;

const RULES = { namespaced: false, nameRule: dns1123Subdomain, anyFinalizer: true };
const TOLERATIONS = Path.of('scheduling').child('tolerations');
/** Deprecated node labels. */
const FORMER_LABELS: Readonly<Record<string, string>> = {
  'beta.kubernetes.io/arch': 'deprecated since v1.14; use "kubernetes.io/arch" instead',
  'beta.kubernetes.io/os': 'deprecated since v1.14; use "kubernetes.io/os" instead',
  'failure-domain.beta.kubernetes.io/region': 'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  'failure-domain.beta.kubernetes.io/zone': 'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  'beta.kubernetes.io/instance-type': 'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead',
  'app.kubernetes.io/created-by': 'deprecated since v1.9',
  'scheduler.alpha.kubernetes.io/preferAvoidPods': 'deprecated since v1.22; use Taints and Tolerations instead',
  'node-role.kubernetes.io/master': 'use "node-role.kubernetes.io/control-plane" instead',
};

const keyOf = ({ key, operator, value, effect }: Toleration) =>
  JSON.stringify([key, operator, value, effect].map((part) => part ?? ''));

function validate({ metadata, handler, overhead, scheduling }: RuntimeClass): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  if (handler) pushInvalid(errors, 'handler', handler, dns1123Label(handler));
  else errors.push(required('handler'));
  if (overhead) checkOverhead(errors, Path.of('overhead'), (overhead.podFixed ?? {}) as never);
  if (!scheduling) return errors;
  if (scheduling.nodeSelector) validateLabels(errors, scheduling.nodeSelector, 'scheduling.nodeSelector');
  const tolerations = scheduling.tolerations ?? [];
  checkTolerations(errors, TOLERATIONS, tolerations);
  const seen = new Set<string>();
  for (const [i, toleration] of tolerations.entries()) {
    if (seen.has(keyOf(toleration))) errors.push(duplicate(TOLERATIONS.index(i), toleration));
    seen.add(keyOf(toleration));
  }
  return errors;
}

export const runtimeClass = defineKind<RuntimeClass>({
  group: 'node.k8s.io',
  version: 'v1',
  kind: 'RuntimeClass',
  plural: 'runtimeclasses',
  namespaced: false,
  schema: 'io.k8s.api.node.v1.RuntimeClass',
  createOnUpdate: true,
  requiresResourceVersionOnUpdate: true,
  validate,
  validateUpdate({ handler }: RuntimeClass, previous: RuntimeClass) {
    return handler === previous.handler ? [] : [invalid('handler', handler, IMMUTABLE)];
  },
  warningsOf({ scheduling }: RuntimeClass) {
    const labels = Object.keys(scheduling?.nodeSelector ?? {}).filter((label) => Object.hasOwn(FORMER_LABELS, label));
    return labels.map((label) => `scheduling.nodeSelector: ${FORMER_LABELS[label]}`);
  },
  columns: [NAME_COLUMN, column('Handler', 'The container runtime handler of the class.'), AGE_COLUMN],
  cells: (object: RuntimeClass, nowMs) => [object.metadata.name, object.handler, ageCell(object, nowMs)],
});
