/** v1 ResourceQuota: limits the total resources of a namespace's objects. */
import type { IResourceQuota, IResourceQuotaStatus } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { IMMUTABLE, invalid } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { compareQuantities, milliOf } from '../../meta/quantity.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { Input, InputObject } from '../input.js';
import { type Errors, NOT_NEGATIVE } from '../pod/pod-field-rules.js';
import { type Path, SPEC, STATUS } from '../pod/pod-path.js';
import { canonicalizeResources, type ResourceList } from '../pod/pod-resource-defaults.js';
import { checkScopes } from './quota-scopes.js';
import { checkResourceName, isQuotaResource, isWholeResource } from '../resource-names.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import { keepCharges } from '../quota/charges.js';

type ResourceQuotaInput = InputObject<IResourceQuota>;

const RULES = { namespaced: true, nameRule: dns1123Subdomain };

function checkAmounts(errors: Errors, path: Path, list: ResourceList | undefined): void {
  for (const name in list) {
    const at = path.key(name);
    const amount = list[name]!;
    checkResourceName(errors, at, name);
    if (!name.includes('/') && !isQuotaResource(name)) {
      errors.push(invalid(at, name, 'must be a standard resource for quota'));
    }
    const milli = milliOf(amount);
    if (milli < 0) errors.push(invalid(at, amount, NOT_NEGATIVE));
    if (milli % 1000 !== 0 && isWholeResource(name)) errors.push(invalid(at, amount, 'must be an integer'));
  }
}

function checkStatus(errors: Errors, { hard, used }: Input<IResourceQuotaStatus>): void {
  checkAmounts(errors, STATUS.child('hard'), hard);
  checkAmounts(errors, STATUS.child('used'), used);
}

function validate({ metadata, spec = {} }: ResourceQuotaInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkAmounts(errors, SPEC.child('hard'), spec.hard);
  checkScopes(errors, spec);
  return errors;
}

function validateUpdate(next: ResourceQuotaInput, previous: ResourceQuotaInput): FieldError[] {
  const sorted = ({ spec }: ResourceQuotaInput) => [...new Set<string>(spec?.scopes)].sort().join();
  if (sorted(next) === sorted(previous)) return [];
  return [...validate(next), invalid(SPEC.child('scopes'), next.spec?.scopes ?? null, IMMUTABLE)];
}

/** Warns if a request quota exceeds the limit quota, because it could never be fully used. */
function warningsOf({ spec }: ResourceQuotaInput, previous?: ResourceQuotaInput): string[] {
  const { hard = {} } = spec ?? {};
  if (previous) return [];
  return ['cpu', 'memory', 'storage', 'ephemeral-storage'].flatMap((name) => {
    const isShort = hard[`requests.${name}`] === undefined && (name === 'cpu' || name === 'memory');
    const [requestName, limitName] = [isShort ? name : `requests.${name}`, `limits.${name}`];
    const [request, limit] = [hard[requestName], hard[limitName]];
    if (request === undefined || limit === undefined || compareQuantities(request, limit) <= 0) return [];
    return [`ResourceQuota ${requestName} (${request}) should be less than ${limitName} (${limit})`];
  });
}

/** `cpu: 1/2, memory: 0/1Gi`. */
function usedText({ hard = {}, used = {} }: Input<IResourceQuotaStatus>, isLimit: boolean): string {
  const names = Object.keys(hard).filter((name) => name.startsWith('limits.') === isLimit);
  return names
    .sort()
    .map((name) => `${name}: ${used[name] ?? '0'}/${hard[name]}`)
    .join(', ');
}

export const resourceQuota = defineKind<ResourceQuotaInput>({
  group: '',
  version: 'v1',
  kind: 'ResourceQuota',
  plural: 'resourcequotas',
  shortNames: ['quota'],
  subresources: [{ name: 'status', kind: 'ResourceQuota', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.core.v1.ResourceQuota',
  applyDefaults({ spec, status }) {
    for (const list of [spec?.hard, status?.hard, status?.used]) if (list) canonicalizeResources({ limits: list });
  },
  prepareForCreate(object) {
    object.status = {};
  },
  ...STATUS_SUBRESOURCE_RULES,
  prepareForUpdate(next, previous) {
    STATUS_SUBRESOURCE_RULES.prepareForUpdate(next, previous);
    keepCharges(next, previous);
  },
  validate,
  validateUpdate,
  validateStatusUpdate({ status = {} }) {
    const errors: Errors = [];
    checkStatus(errors, status);
    return errors;
  },
  warningsOf,
  columns: [
    NAME_COLUMN,
    column('Request', 'Used and allowed requests.'),
    column('Limit', 'Used and allowed limits.'),
    AGE_COLUMN,
  ],
  cells: ({ metadata, status = {} }, nowMs) => [
    metadata.name,
    usedText(status, false),
    usedText(status, true),
    ageCell({ metadata }, nowMs),
  ],
});
