/** flowcontrol.apiserver.k8s.io/v1 FlowSchema. */
import type { IFlowSchema } from '../../api/flowcontrol-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, keepMetadata, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { flowConditionErrors } from './flow-conditions.js';
import { MANDATORY_SCHEMAS } from './flow-control-objects.js';
import { checkFlowRule } from './flow-schema-rules.js';

type FlowSchema = Partial<Omit<IFlowSchema, 'metadata'>> & KubeObject;
type Spec = NonNullable<IFlowSchema['spec']>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const PRECEDENCE_DEFAULT = 1_000;
const PRECEDENCE_MAX = 10_000;
const DISTINGUISHERS = ['ByNamespace', 'ByUser'];

function checkPrecedence(errors: FieldError[], name: string, precedence: number): void {
  const path = 'spec.matchingPrecedence';
  if (precedence <= 0) errors.push(invalid(path, precedence, 'must be a positive value'));
  if (precedence > PRECEDENCE_MAX) {
    errors.push(invalid(path, precedence, `must not be greater than ${PRECEDENCE_MAX}`));
  }
  if (precedence !== 1 || name === 'exempt') return;
  errors.push(invalid(path, precedence, "only the schema named 'exempt' may have matchingPrecedence 1"));
}

function validate({ metadata, spec = {} as Spec, status }: FlowSchema): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkPrecedence(errors, metadata.name, spec.matchingPrecedence ?? 0);
  const { distinguisherMethod: method, priorityLevelConfiguration: level, rules = [] } = spec;
  if (method && !DISTINGUISHERS.includes(method.type)) {
    errors.push(notSupported('spec.distinguisherMethod.type', method, DISTINGUISHERS));
  }
  const path = 'spec.priorityLevelConfiguration.name';
  if (level?.name) pushInvalid(errors, path, level.name, dns1123Subdomain(level.name));
  else errors.push(required(path, 'must reference a priority level'));
  for (const [i, rule] of rules.entries()) checkFlowRule(errors, rule, `spec.rules[${i}]`);
  const mandatory = MANDATORY_SCHEMAS.find((schema) => schema.metadata.name === metadata.name);
  if (mandatory && !deepEqual(spec, mandatory.spec)) {
    errors.push(invalid('spec', spec, `spec of '${metadata.name}' must equal the fixed value`));
  }
  errors.push(...flowConditionErrors(status?.conditions));
  return errors;
}

export const flowSchema = defineKind<FlowSchema>({
  group: 'flowcontrol.apiserver.k8s.io',
  version: 'v1',
  kind: 'FlowSchema',
  plural: 'flowschemas',
  namespaced: false,
  subresources: [{ name: 'status', kind: 'FlowSchema', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.flowcontrol.v1.FlowSchema',
  hasGeneration: true,
  applyDefaults(object: FlowSchema) {
    object.spec ??= {} as Spec;
    object.spec.matchingPrecedence ||= PRECEDENCE_DEFAULT;
  },
  prepareForCreate(object) {
    object.status = {};
  },
  prepareForUpdate(next, previous) {
    next.status = previous.status;
  },
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
    keepMetadata(next, previous);
  },
  validate,
  validateStatusUpdate: ({ status }: FlowSchema) => flowConditionErrors(status?.conditions),
  columns: [
    NAME_COLUMN,
    column('PriorityLevel', 'The priority level assigned to matching requests.'),
    column('MatchingPrecedence', 'Schemas with a lower number are tried first.'),
    column('DistinguisherMethod', 'How requests are divided into flows.'),
    AGE_COLUMN,
    column('MissingPL', 'Whether the priority level does not exist.'),
  ],
  cells: (object: FlowSchema, nowMs) => [
    object.metadata.name,
    object.spec?.priorityLevelConfiguration?.name ?? '',
    object.spec?.matchingPrecedence ?? 0,
    object.spec?.distinguisherMethod?.type ?? '<none>',
    ageCell(object, nowMs),
    object.status?.conditions?.find(({ type }) => type === 'Dangling')?.status ?? '?',
  ],
});
