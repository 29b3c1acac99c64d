/** Validates a signer's decision on a PodCertificateRequest. The status can be set only once. */
import { type KeyObject, X509Certificate } from 'node:crypto';
import type { IPodCertificateRequest, IPodCertificateRequestStatus } from '../../api/certificates-v1.js';
import type { FieldError } from '../../errors.js';
import { validateConditions } from '../../meta/condition-validation.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { invalid, invalidTogether, notSupported, required, tooLong } from '../../meta/field-errors.js';
import { parseTime } from '../../meta/time.js';
import type { DefaultedObject, Input } from '../input.js';
import type { RuleContext } from '../kind.js';
import { LIFETIME_SECONDS_MIN } from '../pod/pod-certificate-rules.js';
import { STATUS } from '../pod/pod-path.js';
import { parseRequest, pemBlocks } from './certificate-request.js';

type Request = DefaultedObject<IPodCertificateRequest>;
type Status = Input<IPodCertificateRequestStatus>;

const DECISIONS: readonly string[] = ['Issued', 'Denied', 'Failed'];
const CHAIN = STATUS.child('certificateChain');
const CHAIN_BYTES_MAX = 100 * 1024;
const CLOCK_SKEW_MAX_MS = 5 * 60_000;
const REFRESH_MARGIN_MS = 10 * 60_000;
const REQUIRED_TIMES = {
  notBefore: 'must be present and consistent with the issued certificate',
  notAfter: 'must be present and consistent with the issued certificate',
  beginRefreshAt: 'must be present and in the range [notbefore+10min, notafter-10min]',
} as const;

/** Returns the condition Issued, Denied or Failed, or undefined while the request is pending. */
export const decisionOf = (status: Status | undefined) =>
  status?.conditions?.find(({ type = '' }) => DECISIONS.includes(type));

function validateDecisions({ conditions = [] }: Status): FieldError[] {
  const errors: FieldError[] = [];
  conditions.forEach((condition, i) => {
    const { type = '', status = '' } = condition;
    const at = `status.conditions.[${i}]`;
    if (!DECISIONS.includes(type)) return void errors.push(notSupported(`${at}.type`, type, DECISIONS));
    if (condition !== decisionOf({ conditions }))
      errors.push(
        invalid(`${at}.type`, type, 'There may be at most one condition with type "Issued", "Denied", or "Failed"'),
      );
    if (status !== 'True') errors.push(notSupported(`${at}.status`, status, ['True']));
  });
  return [...errors, ...validateConditions(conditions, 'status.conditions')];
}

function parseCertificate(der: Buffer): X509Certificate | undefined {
  try {
    return new X509Certificate(der);
  } catch {
    return undefined;
  }
}

/** Node fails on a certificate with an unknown type of key, and on comparing keys of different types. */
function isIssuedTo(leaf: X509Certificate, key: KeyObject): boolean {
  try {
    return leaf.publicKey.asymmetricKeyType === key.asymmetricKeyType && leaf.publicKey.equals(key);
  } catch {
    return false;
  }
}

/** Returns the leaf certificate, or the reason why the chain is invalid. */
function leafOf(chain: string, stub: string): X509Certificate | string {
  const blocks = pemBlocks(chain);
  if (blocks.length === 0) return 'issued certificate chain must contain at least one certificate';
  if (blocks.some(({ type }) => type !== 'CERTIFICATE'))
    return 'issued certificate chain must consist entirely of CERTIFICATE PEM blocks';
  const [leaf, ...intermediates] = blocks.map(({ der }) => parseCertificate(der));
  if (!leaf) return 'leaf certificate does not parse as valid X.509';
  if (intermediates.includes(undefined)) return 'intermediate certificate does not parse as valid X.509';
  const requested = parseRequest(Buffer.from(stub, 'base64')).key;
  return isIssuedTo(leaf, requested) ? leaf : 'leaf certificate was not issued to the requested public key';
}

/** Node quotes a name that has a comma or another special character, and such a name has none of these faults. */
function validateDnsNames({ subjectAltName = '' }: X509Certificate): FieldError[] {
  const names = subjectAltName.split(', ').flatMap((name) => (name.startsWith('DNS:') ? [name.slice(4)] : []));
  return names.flatMap((name) => {
    if (name === '') return [invalid(CHAIN, name, 'leaf certificate should not contain empty DNSName')];
    if (name.includes('..')) return [invalid(CHAIN, name, "leaf certificate's DNSName should not contain '..'")];
    return /^\.|\.$/.test(name)
      ? [invalid(CHAIN, name, "leaf certificate's DNSName should not start or end with '.'")]
      : [];
  });
}

function findTimeError(leaf: X509Certificate, status: Status, secondsMax: number, nowMs: number | undefined) {
  const [fromMs, toMs] = [Date.parse(leaf.validFrom), Date.parse(leaf.validTo)];
  const refreshMs = parseTime(status.beginRefreshAt!);
  const wrong = (field: keyof typeof REQUIRED_TIMES, reason: string) =>
    invalid(STATUS.child(field), status[field], reason);
  const wrongLifetime = (limit: string) =>
    invalid(CHAIN, (toMs - fromMs) * 1e6, `leaf certificate lifetime must be ${limit}`);
  if (parseTime(status.notBefore!) !== fromMs)
    return wrong('notBefore', 'must be set to the NotBefore time encoded in the leaf certificate');
  if (nowMs !== undefined && Math.abs(fromMs - nowMs) >= CLOCK_SKEW_MAX_MS)
    return wrong('notBefore', "must be set to within 5 minutes of kube-apiserver's current time");
  if (parseTime(status.notAfter!) !== toMs)
    return wrong('notAfter', 'must be set to the NotAfter time encoded in the leaf certificate');
  if (toMs - fromMs < LIFETIME_SECONDS_MIN * 1000) return wrongLifetime('>= 1 hour');
  if (toMs - fromMs > secondsMax * 1000) return wrongLifetime(`<= spec.maxExpirationSeconds (${secondsMax})`);
  if (refreshMs < fromMs + REFRESH_MARGIN_MS)
    return wrong('beginRefreshAt', 'must be at least 10 minutes after status.notBefore');
  if (refreshMs > toMs - REFRESH_MARGIN_MS)
    return wrong('beginRefreshAt', 'must be at least 10 minutes before status.notAfter');
  return undefined;
}

function validateIssued({ spec, status = {} }: Request, nowMs: number | undefined): FieldError[] {
  const { certificateChain: chain = '' } = status;
  if (Buffer.byteLength(chain) > CHAIN_BYTES_MAX) return [tooLong(CHAIN, '', CHAIN_BYTES_MAX)];
  const leaf = leafOf(chain, spec.stubPKCS10Request ?? '');
  if (typeof leaf === 'string') return [invalid(CHAIN, chain, leaf)];
  const errors = validateDnsNames(leaf);
  for (const [field, reason] of Object.entries(REQUIRED_TIMES))
    if (!(field in status)) errors.push(required(STATUS.child(field), reason));
  if (errors.length > 0) return errors;
  const timeError = findTimeError(leaf, status, spec.maxExpirationSeconds ?? 0, nowMs);
  return timeError ? [timeError] : [];
}

export function validatePodCertificateStatus(next: Request, previous: Request, context?: RuleContext): FieldError[] {
  const { status = {} } = next;
  const errors = validateDecisions(status);
  if (errors.length > 0 || deepEqual(status, previous.status ?? {})) return errors;
  const refuse = (reason: string) => [invalidTogether(STATUS, reason)];
  if (decisionOf(previous.status)) return refuse('immutable after PodCertificateRequest is issued, denied, or failed');
  const decision = decisionOf(status);
  if (!decision) return refuse('status is immutable unless transitioning to "Issued", "Denied", or "Failed"');
  if (decision.type === 'Issued') return validateIssued(next, context?.nowMs);
  if (Object.keys(status).length === 1) return [];
  return refuse('non-condition status fields must be empty when denying or failing the PodCertificateRequest');
}
