/** flowcontrol.apiserver.k8s.io/v1 PriorityLevelConfiguration. */
import type { IPriorityLevelConfiguration } from '../../api/flowcontrol-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { forbidden, invalid, notSupported, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, keepMetadata, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { flowConditionErrors } from './flow-conditions.js';
import { MANDATORY_LEVELS } from './flow-control-objects.js';

type PriorityLevel = Partial<Omit<IPriorityLevelConfiguration, 'metadata'>> & KubeObject;
type Spec = NonNullable<IPriorityLevelConfiguration['spec']>;
type Limited = NonNullable<Spec['limited']>;
type Response = NonNullable<Limited['limitResponse']>;
type Queuing = NonNullable<Response['queuing']>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const EXEMPT = 'exempt';
const TYPES = ['Exempt', 'Limited'];
const RESPONSES = ['Queue', 'Reject'];
const QUEUES_MAX = 10_000_000;
/** Bits in the hash from which shuffle sharding picks a request's queues. */
const HASH_BITS = 60;
const ROUND_TRIP = 'flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares';
const COUNT = 'must be a non-negative integer';

function applyDefaults({ spec }: PriorityLevel): void {
  if (spec?.exempt) {
    spec.exempt.nominalConcurrencyShares ??= 0;
    spec.exempt.lendablePercent ??= 0;
  }
  if (!spec?.limited) return;
  spec.limited.nominalConcurrencyShares ??= 30;
  spec.limited.lendablePercent ??= 0;
  const queuing = spec.limited.limitResponse?.queuing;
  if (!queuing) return;
  queuing.handSize ||= 8;
  queuing.queues ||= 64;
  queuing.queueLengthLimit ||= 50;
}

function checkShares(
  errors: FieldError[],
  { nominalConcurrencyShares: shares = 0, lendablePercent: percent = 0 }: NonNullable<Spec['exempt']>,
  path: string,
): void {
  if (shares < 0) errors.push(invalid(`${path}.nominalConcurrencyShares`, shares, COUNT));
  if (percent < 0 || percent > 100) {
    errors.push(invalid(`${path}.lendablePercent`, percent, 'must be between 0 and 100, inclusive'));
  }
}

function checkHand(errors: FieldError[], handSize: number, queues: number, path: string): void {
  const bits = Math.ceil(Math.log2(queues) * handSize);
  if (handSize <= 0) errors.push(invalid(path, handSize, 'must be positive'));
  else if (handSize > queues) {
    errors.push(invalid(path, handSize, `should not be greater than queues (${queues})`));
  } else if (bits > HASH_BITS) {
    const what = `required entropy bits of deckSize ${queues} and handSize ${handSize}`;
    errors.push(invalid(path, handSize, `${what} should not be greater than ${HASH_BITS}`));
  }
}

function checkQueuing(errors: FieldError[], queuing: Queuing, path: string): void {
  const { queueLengthLimit = 0, queues = 0, handSize = 0 } = queuing;
  if (queueLengthLimit <= 0) errors.push(invalid(`${path}.queueLengthLimit`, queueLengthLimit, 'must be positive'));
  if (queues <= 0) errors.push(invalid(`${path}.queues`, queues, 'must be positive'));
  else if (queues > QUEUES_MAX) {
    errors.push(invalid(`${path}.queues`, queues, `must not be greater than ${QUEUES_MAX}`));
  }
  checkHand(errors, handSize, queues, `${path}.handSize`);
}

function checkResponse(errors: FieldError[], response: Partial<Response>, path: string): void {
  const { type, queuing } = response;
  if (type && !RESPONSES.includes(type)) errors.push(notSupported(`${path}.type`, type, RESPONSES));
  if (type === 'Queue' && queuing) checkQueuing(errors, queuing, `${path}.queuing`);
}

/** Checks that the members of the two unions agree with their `type`. */
function checkUnions(errors: FieldError[], { type, limited, exempt }: Spec): void {
  const checkMember = (path: string, member: object | undefined, isSelected: boolean) => {
    if (!member === isSelected) errors.push(isSelected ? required(path) : forbidden(path, ''));
  };
  if (!type) errors.push(required('spec.type'));
  if (exempt) checkMember('spec.exempt', exempt, type === 'Exempt');
  checkMember('spec.limited', limited, type === 'Limited');
  if (!limited) return;
  const response: Partial<Response> = limited.limitResponse ?? {};
  if (!response.type) errors.push(required('spec.limited.limitResponse.type'));
  checkMember('spec.limited.limitResponse.queuing', response.queuing, response.type === 'Queue');
}

function checkLimited(errors: FieldError[], limited: Limited): void {
  const path = 'spec.limited';
  const { nominalConcurrencyShares: shares = 0, borrowingLimitPercent: borrowing = 0 } = limited;
  if (shares < 0) errors.push(invalid(`${path}.nominalConcurrencyShares`, shares, COUNT));
  checkResponse(errors, limited.limitResponse ?? {}, `${path}.limitResponse`);
  checkShares(errors, { lendablePercent: limited.lendablePercent }, path);
  if (borrowing < 0) errors.push(invalid(`${path}.borrowingLimitPercent`, borrowing, `if specified, ${COUNT}`));
}

function checkSpec(errors: FieldError[], name: string, { type, limited, exempt }: Spec): void {
  if ((name === EXEMPT) !== (type === 'Exempt')) {
    errors.push(invalid('spec.type', type ?? '', "must be 'Exempt' if and only if `name` is 'exempt'"));
  }
  if (type && !TYPES.includes(type)) errors.push(notSupported('spec.type', type, TYPES));
  if (type === 'Exempt' && exempt) checkShares(errors, exempt, 'spec.exempt');
  if (type === 'Limited' && limited) checkLimited(errors, limited);
}

/** The mandatory levels are fixed, except for the field `exempt` of the level with that name. */
function checkMandatory(errors: FieldError[], name: string, spec: Spec): void {
  const mandatory = MANDATORY_LEVELS.find((level) => level.metadata.name === name)?.spec as Spec | undefined;
  if (!mandatory) return;
  const isExempt = name === EXEMPT;
  if (deepEqual(isExempt ? { ...spec, exempt: mandatory.exempt } : spec, mandatory)) return;
  const except = isExempt ? " except the 'spec.exempt' field" : '';
  errors.push(invalid('spec', spec, `spec of '${name}'${except} must equal the fixed value`));
}

function validate({ metadata, spec = {} as Spec, status }: PriorityLevel): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  if (metadata.annotations && Object.hasOwn(metadata.annotations, ROUND_TRIP)) {
    errors.push(forbidden('metadata.annotations', `annotation '${ROUND_TRIP}' is forbidden`));
  }
  checkSpec(errors, metadata.name, spec);
  checkUnions(errors, spec);
  checkMandatory(errors, metadata.name, spec);
  errors.push(...flowConditionErrors(status?.conditions));
  return errors;
}

export const priorityLevelConfiguration = defineKind<PriorityLevel>({
  group: 'flowcontrol.apiserver.k8s.io',
  version: 'v1',
  kind: 'PriorityLevelConfiguration',
  plural: 'prioritylevelconfigurations',
  namespaced: false,
  subresources: [{ name: 'status', kind: 'PriorityLevelConfiguration', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.flowcontrol.v1.PriorityLevelConfiguration',
  hasGeneration: true,
  applyDefaults,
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
  validateStatusUpdate: ({ status }: PriorityLevel) => flowConditionErrors(status?.conditions),
  columns: [
    NAME_COLUMN,
    column('Type', 'Whether requests of this level are limited.'),
    column('NominalConcurrencyShares', 'The nominal share of the concurrency limit.'),
    column('Queues', 'Number of queues for waiting requests.'),
    column('HandSize', 'Number of queues that one flow can use.'),
    column('QueueLengthLimit', 'Maximum number of waiting requests per queue.'),
    AGE_COLUMN,
  ],
  cells(object: PriorityLevel, nowMs) {
    const { type, limited } = object.spec ?? ({} as Spec);
    const queuing = limited?.limitResponse?.queuing;
    return [
      object.metadata.name,
      type ?? '',
      limited?.nominalConcurrencyShares ?? '<none>',
      queuing?.queues ?? '<none>',
      queuing?.handSize ?? '<none>',
      queuing?.queueLengthLimit ?? '<none>',
      ageCell(object, nowMs),
    ];
  },
});
