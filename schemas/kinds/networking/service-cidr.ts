/** networking.k8s.io/v1 ServiceCIDR. */
import type { IServiceCIDR } from '../../api/networking-v1.js';
import type { FieldError } from '../../errors.js';
import { IMMUTABLE, invalid, pushInvalid, required } from '../../meta/field-errors.js';
import type { KubeObject } from '../../meta/object.js';
import { DEFAULT_SERVICE_CIDR } from '../../addresses/service-ranges.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, ageCell, column, defineKind, keepMetadata, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { canonicalCidr, familyOf } from './ip-rules.js';

export type ServiceCidr = Omit<IServiceCIDR, 'metadata' | 'spec'> & KubeObject & { spec: { cidrs: string[] } };

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const PATH = 'spec.cidrs';
const CIDRS_MAX = 2;

/** Whether addresses can be allocated from the range. */
export function isReady({ metadata, status }: ServiceCidr): boolean {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return !metadata.deletionTimestamp && (ready === undefined || ready.status === 'True');
}

/**
 * Adds the second IP family's range from `expected` to the default ServiceCIDR. Returns `existing` itself if it already
 * has both ranges or is some other object.
 */
export function withSecondRange(
  existing: KubeObject,
  expected: {
    readonly metadata: object;
    readonly kind?: unknown;
    readonly spec?: { readonly cidrs?: readonly string[] };
  },
): KubeObject {
  const { name } = existing.metadata;
  if (expected.kind !== 'ServiceCIDR' || name !== DEFAULT_SERVICE_CIDR) return existing;
  const before: ServiceCidr['spec'] = existing['spec'];
  const wanted = expected.spec?.cidrs ?? [];
  return before.cidrs.length < wanted.length
    ? { ...existing, spec: { ...before, cidrs: [before.cidrs[0], wanted[1]] } }
    : existing;
}

function cidrErrors({ spec }: ServiceCidr): FieldError[] {
  const cidrs: readonly string[] = spec?.cidrs ?? [];
  if (cidrs.length === 0) return [required(PATH, 'at least one CIDR required')];
  if (cidrs.length > CIDRS_MAX) return [invalid(PATH, spec, `may only hold up to ${CIDRS_MAX} values`)];
  const errors: FieldError[] = [];
  for (const [i, cidr] of cidrs.entries()) pushInvalid(errors, `${PATH}[${i}]`, cidr, canonicalCidr(cidr));
  if (errors.length === 0 && new Set(cidrs.map(familyOf)).size < cidrs.length) {
    const rule = 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64';
    errors.push(invalid(PATH, cidrs, rule));
  }
  return errors;
}

/** A second family may be added; nothing else may change. */
function validateUpdate(next: ServiceCidr, previous: ServiceCidr): FieldError[] {
  const [now, before] = [next.spec?.cidrs ?? [], previous.spec.cidrs];
  const isExtended = before.length === 1 && now.length === CIDRS_MAX;
  if (now.length !== before.length && !isExtended) return [invalid(PATH, now, IMMUTABLE)];
  const errors: FieldError[] = isExtended ? cidrErrors(next) : [];
  for (const [i, cidr] of before.entries()) {
    if (cidr !== now[i]) errors.push(invalid(`${PATH}[${i}]`, now[i], IMMUTABLE));
  }
  return errors;
}

export const serviceCidr = defineKind<ServiceCidr>({
  group: 'networking.k8s.io',
  version: 'v1',
  kind: 'ServiceCIDR',
  plural: 'servicecidrs',
  namespaced: false,
  subresources: [{ name: 'status', kind: 'ServiceCIDR', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.networking.v1.ServiceCIDR',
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
  validate: ({ metadata }: ServiceCidr) => validateObjectMeta(metadata, RULES),
  validateCreate: cidrErrors,
  validateUpdate,
  columns: [NAME_COLUMN, column('CIDRs', 'The ranges from which Service addresses are allocated.'), AGE_COLUMN],
  cells: ({ metadata, spec }: ServiceCidr, nowMs) => [
    metadata.name,
    (spec?.cidrs ?? []).join(','),
    ageCell({ metadata }, nowMs),
  ],
});
