/** certificates.k8s.io/v1 PodCertificateRequest: a node's request to a signer for the certificate of one of its pods. */
import type { KeyObject } from 'node:crypto';
import type { IPodCertificateRequest } from '../../api/certificates-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, invalidTogether, pushInvalid, tooLong } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { column, defineKind, keepMetadata, NAME_COLUMN, STATUS_VERBS, wideColumn } from '../define-kind.js';
import type { DefaultedObject } from '../input.js';
import { checkUserAnnotations, LIFETIME_SECONDS_MIN, lifetimeSecondsMax } from '../pod/pod-certificate-rules.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { SPEC } from '../pod/pod-path.js';
import { checkSignerName } from '../pod/signer-name.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import { parseRequest } from './certificate-request.js';
import { decisionOf, validatePodCertificateStatus } from './pod-certificate-status.js';

export type PodCertificateRequest = DefaultedObject<IPodCertificateRequest>;

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const STUB = SPEC.child('stubPKCS10Request');
const STUB_BYTES_MAX = 10 * 1024;
const UID_BYTES_MAX = 128;
const DEFAULT_LIFETIME_SECONDS = 86_400;
const CURVES: readonly string[] = ['prime256v1', 'secp384r1', 'secp521r1'];

function findKeyError({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): FieldError | undefined {
  const { namedCurve = '', modulusLength = 0 } = details ?? {};
  if (type === 'ec' && !CURVES.includes(namedCurve))
    return invalid(STUB, `curve ${namedCurve}`, 'elliptic public keys must use curve P256, P384, or P521');
  if (type === 'rsa' && modulusLength !== 3072 && modulusLength !== 4096)
    return invalid(STUB, `${modulusLength}-bit modulus`, 'RSA keys must have modulus size 3072 or 4096');
  if (type === 'ec' || type === 'rsa' || type === 'ed25519') return undefined;
  return invalidTogether(STUB, 'unknown public key type; supported types are Ed25519, ECDSA, and RSA');
}

function findStubError(stub = ''): FieldError | undefined {
  const der = Buffer.from(stub, 'base64');
  if (der.length === 0)
    return invalidTogether(
      SPEC,
      'exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set',
    );
  if (der.length > STUB_BYTES_MAX) return tooLong(STUB, '', STUB_BYTES_MAX);
  try {
    const { key, isSigned } = parseRequest(der);
    return findKeyError(key) ?? (isSigned() ? undefined : invalidTogether(STUB, 'invalid signature'));
  } catch {
    return invalidTogether(STUB, 'must be a valid PKCS#10 CSR');
  }
}

/** The spec is immutable, so it is validated only once. */
function validateCreate({ spec }: PodCertificateRequest): FieldError[] {
  const errors: Errors = [];
  const { signerName = '', maxExpirationSeconds: seconds = 0 } = spec;
  checkSignerName(errors, SPEC.child('signerName'), signerName);
  checkUserAnnotations(errors, SPEC.child('unverifiedUserAnnotations'), spec.unverifiedUserAnnotations);
  for (const subject of ['pod', 'serviceAccount', 'node'] as const) {
    const [name, uid] = [spec[`${subject}Name`] ?? '', spec[`${subject}UID`] ?? ''];
    pushInvalid(errors, SPEC.child(`${subject}Name`), name, dns1123Subdomain(name));
    if (!uid) errors.push(invalid(SPEC.child(`${subject}UID`), uid, 'must not be empty'));
    if (uid.length > UID_BYTES_MAX) errors.push(tooLong(SPEC.child(`${subject}UID`), uid, UID_BYTES_MAX));
  }
  const secondsMax = lifetimeSecondsMax(signerName);
  if (seconds < LIFETIME_SECONDS_MIN || seconds > secondsMax) {
    const reason = `must be in the range [${LIFETIME_SECONDS_MIN}, ${secondsMax}]`;
    errors.push(invalid(SPEC.child('maxExpirationSeconds'), seconds, reason));
  }
  const stubError = findStubError(spec.stubPKCS10Request);
  return stubError ? [...errors, stubError] : errors;
}

const formatAnnotations = (annotations: Readonly<Record<string, string>> = {}): string =>
  Object.entries(annotations)
    .map((entry) => entry.join('='))
    .sort()
    .join(',') || '<none>';

export const podCertificateRequest = defineKind<PodCertificateRequest>({
  group: 'certificates.k8s.io',
  version: 'v1',
  kind: 'PodCertificateRequest',
  plural: 'podcertificaterequests',
  subresources: [{ name: 'status', kind: 'PodCertificateRequest', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.certificates.v1.PodCertificateRequest',
  sinceMinor: 37,
  requiresResourceVersionOnUpdate: true,
  selectableFields: {
    'spec.signerName': ({ spec }) => spec?.signerName ?? '',
    'spec.podName': ({ spec }) => spec?.podName ?? '',
    'spec.nodeName': ({ spec }) => spec?.nodeName ?? '',
  },
  applyDefaults(object) {
    object.spec ??= {};
    object.spec.maxExpirationSeconds ??= DEFAULT_LIFETIME_SECONDS;
  },
  prepareForCreate(object) {
    object.status = {};
  },
  prepareForUpdate: STATUS_SUBRESOURCE_RULES.prepareForUpdate,
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
    keepMetadata(next, previous);
  },
  validate: ({ metadata }) => validateObjectMeta(metadata, RULES),
  validateCreate,
  validateUpdate: ({ spec }, previous) => (deepEqual(spec, previous.spec) ? [] : [invalid(SPEC, spec, IMMUTABLE)]),
  validateStatusUpdate: validatePodCertificateStatus,
  columns: [
    NAME_COLUMN,
    column('PodName', 'The pod that the certificate is for.'),
    column('ServiceAccountName', "The pod's service account."),
    column('NodeName', "The pod's node."),
    column('SignerName', 'The signer that should issue the certificate.'),
    column('State', 'Pending, Issued, Denied or Failed.'),
    wideColumn('UnverifiedUserAnnotations', "What the pod's author passes to the signer."),
  ],
  cells: ({ metadata, spec, status }) => [
    metadata.name,
    spec.podName ?? '',
    spec.serviceAccountName ?? '',
    spec.nodeName ?? '',
    spec.signerName ?? '',
    decisionOf(status)?.type ?? 'Pending',
    formatAnnotations(spec.unverifiedUserAnnotations),
  ],
});
