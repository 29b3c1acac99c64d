/** certificates.k8s.io/v1 CertificateSigningRequest, approved and signed through subresources of its own. */
import type {
  ICertificateSigningRequestCondition,
  ICertificateSigningRequestSpec,
  ICertificateSigningRequestStatus,
} from '../../api/certificates-v1.js';
import type { FieldError } from '../../errors.js';
import { duplicate, forbidden, invalid, notSupported, required } from '../../meta/field-errors.js';
import { humanDuration } from '../../meta/human-duration.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import type { KubeObject } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import { findCertificateChainError, findCsrError } from './certificate-request.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { RuleContext } from '../kind.js';
import { checkEnum, checkRequired, type Errors } from '../pod/pod-field-rules.js';
import { SPEC, STATUS } from '../pod/pod-path.js';
import { checkSignerName } from '../pod/signer-name.js';

type Condition = Partial<ICertificateSigningRequestCondition>;
type Request = KubeObject & {
  spec?: Partial<ICertificateSigningRequestSpec>;
  status?: ICertificateSigningRequestStatus;
};

/** Any name is valid. */
const RULES = { namespaced: false, nameRule: () => [] };
const CONDITIONS = STATUS.child('conditions');
const DECISIONS: readonly string[] = ['Approved', 'Denied'];
const LASTING: readonly string[] = [...DECISIONS, 'Failed'];
const STATUSES: readonly string[] = ['False', 'True', 'Unknown'];
const LEGACY_SIGNER = 'kubernetes.io/legacy-unknown';
const EXPIRATION_SECONDS_MIN = 600;
const USAGES: readonly string[] = [
  'any',
  'cert sign',
  'client auth',
  'code signing',
  'content commitment',
  'crl sign',
  'data encipherment',
  'decipher only',
  'digital signature',
  'email protection',
  'encipher only',
  'ipsec end system',
  'ipsec tunnel',
  'ipsec user',
  'key agreement',
  'key encipherment',
  'microsoft sgc',
  'netscape sgc',
  'ocsp signing',
  's/mime',
  'server auth',
  'signing',
  'timestamping',
];

const conditionsOf = ({ status }: Request): readonly Condition[] => status?.conditions ?? [];

function checkUsages(errors: Errors, usages: readonly string[] = []): void {
  const path = SPEC.child('usages');
  if (usages.length === 0) errors.push(required(path));
  usages.forEach((usage, i) => {
    if (!USAGES.includes(usage)) errors.push(notSupported(path.index(i), usage, USAGES));
  });
  usages.forEach((usage, i) => {
    if (usages.indexOf(usage) < i) errors.push(duplicate(path.index(i), usage));
  });
}

function validate({ metadata, spec = {} }: Request): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { request = '', signerName = '', expirationSeconds } = spec;
  const reason = findCsrError(request);
  if (reason) errors.push(invalid(SPEC.child('request'), spec.request ?? null, reason));
  checkUsages(errors, spec.usages);
  if (signerName === LEGACY_SIGNER) {
    const problem = 'the legacy signerName is not allowed via this API version';
    errors.push(invalid(SPEC.child('signerName'), signerName, problem));
  } else {
    checkSignerName(errors, SPEC.child('signerName'), signerName);
  }
  if (expirationSeconds !== undefined && expirationSeconds < EXPIRATION_SECONDS_MIN) {
    const problem = 'may not specify a duration less than 600 seconds (10 minutes)';
    errors.push(invalid(SPEC.child('expirationSeconds'), expirationSeconds, problem));
  }
  return errors;
}

function checkConditions(errors: Errors, conditions: readonly Condition[]): void {
  const seen = new Set<string>();
  conditions.forEach(({ type = '', status }, i) => {
    const path = CONDITIONS.index(i);
    checkRequired(errors, path, 'type', type);
    checkEnum(errors, path, 'status', status, LASTING.includes(type) ? ['True'] : STATUSES);
    if (DECISIONS.includes(type) && DECISIONS.some((other) => other !== type && seen.has(other))) {
      errors.push(invalid(CONDITIONS, type, 'Approved and Denied conditions are mutually exclusive'));
    }
    if (seen.has(type)) errors.push(duplicate(path.child('type'), type));
    seen.add(type);
  });
}

/**
 * Approved, Denied and Failed conditions cannot be removed, and only the `approval` subresource can approve or deny.
 */
function checkDecisions(errors: Errors, next: Request, previous: Request, mayDecide: boolean): void {
  const has = (request: Request, wanted: string) => conditionsOf(request).some(({ type }) => type === wanted);
  for (const type of LASTING) {
    const isNew = has(next, type) && !has(previous, type);
    const isGone = !has(next, type) && has(previous, type);
    if (!isGone && (!isNew || mayDecide || !DECISIONS.includes(type))) continue;
    const what = isGone ? 'remove' : 'add';
    errors.push(forbidden(CONDITIONS, `updates may not ${what} a condition of type ${JSON.stringify(type)}`));
  }
}

function validateStatus(next: Request, previous: Request, mayDecide: boolean): FieldError[] {
  const errors: Errors = [];
  checkConditions(errors, conditionsOf(next));
  const path = STATUS.child('certificate');
  const { certificate = '' } = next.status ?? {};
  const before = previous.status?.certificate ?? '';
  const reason = certificate && certificate !== before ? findCertificateChainError(certificate) : undefined;
  if (reason) errors.push(invalid(path, '<certificate data>', reason));
  checkDecisions(errors, next, previous, mayDecide);
  if (before && certificate !== before) {
    errors.push(forbidden(path, 'updates may not modify existing certificate content'));
  }
  return errors;
}

/** Fills in the timestamps that the client omitted. */
function withTimes(condition: Condition, previous: Request, nowMs: number): Condition {
  if (condition.lastUpdateTime && condition.lastTransitionTime) return condition;
  const now = formatTime(nowMs);
  const same = conditionsOf(previous).find(
    ({ type, status }) => type === condition.type && status === condition.status,
  );
  return {
    ...condition,
    lastUpdateTime: condition.lastUpdateTime ?? now,
    lastTransitionTime: condition.lastTransitionTime ?? same?.lastTransitionTime ?? now,
  };
}

function withConditions(status: Request['status'], conditions: readonly Condition[]): Request['status'] {
  return conditions.length > 0 ? ({ ...status, conditions } as Request['status']) : status;
}

function prepareForStatusUpdate(next: Request, previous: Request, { nowMs }: RuleContext): void {
  next.spec = previous.spec;
  const decided = conditionsOf(previous).filter(({ type = '' }) => DECISIONS.includes(type));
  const conditions = conditionsOf(next).map(
    (condition) => decided.find(({ type }) => type === condition.type) ?? withTimes(condition, previous, nowMs),
  );
  next.status = withConditions(next.status, conditions);
}

function prepareForApproval(next: Request, previous: Request, { nowMs }: RuleContext): void {
  next.spec = previous.spec;
  const conditions = conditionsOf(next).map((condition) => withTimes(condition, previous, nowMs));
  const { conditions: _before, ...rest } = previous.status ?? {};
  next.status = withConditions(rest, conditions);
}

function conditionCell(request: Request): string {
  const types = new Set(conditionsOf(request).map(({ type }) => type));
  const words = [types.has('Denied') ? 'Denied' : types.has('Approved') ? 'Approved' : 'Pending'];
  if (types.has('Failed')) words.push('Failed');
  if (request.status?.certificate) words.push('Issued');
  return words.join(',');
}

export const certificateSigningRequest = defineKind<Request>({
  group: 'certificates.k8s.io',
  version: 'v1',
  kind: 'CertificateSigningRequest',
  plural: 'certificatesigningrequests',
  shortNames: ['csr'],
  namespaced: false,
  subresources: [
    { name: 'approval', kind: 'CertificateSigningRequest', verbs: STATUS_VERBS },
    { name: 'status', kind: 'CertificateSigningRequest', verbs: STATUS_VERBS },
  ],
  schema: 'io.k8s.api.certificates.v1.CertificateSigningRequest',
  selectableFields: { 'spec.signerName': ({ spec }: Request) => spec?.signerName ?? '' },
  prepareForCreate(request: Request) {
    request.status = {};
  },
  prepareForUpdate(next: Request, previous: Request) {
    next.spec = previous.spec;
    next.status = previous.status;
  },
  prepareForStatusUpdate,
  validate,
  validateStatusUpdate: (next: Request, previous: Request) => validateStatus(next, previous, false),
  targetRules: {
    approval: {
      prepare: prepareForApproval,
      validate: (next: Request, previous: Request) => validateStatus(next, previous, true),
    },
  },
  columns: [
    NAME_COLUMN,
    AGE_COLUMN,
    column('SignerName', 'The requested signer.'),
    column('Requestor', 'The user who created the request.'),
    column('RequestedDuration', 'How long the certificate should be valid.'),
    column('Condition', 'Whether the request is pending, approved, denied or issued.'),
  ],
  cells(request: Request, nowMs) {
    const { signerName, username = '', expirationSeconds: seconds } = request.spec ?? {};
    return [
      request.metadata.name,
      ageCell(request, nowMs),
      signerName || '<none>',
      username,
      seconds === undefined ? '<none>' : humanDuration(seconds * 1000),
      conditionCell(request),
    ];
  },
});
