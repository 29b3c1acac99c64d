/** Chooses the validity periods of certificates and decides when to renew them, also after the clock was wrong. */
import { X509Certificate } from 'node:crypto';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import { type CertificateAndKey, type CertificateRequest, makeCertificate } from './certificate.js';

/** In days: how long certificates are valid, and the remaining time at which they are renewed. */
export interface Lifetimes {
  readonly leaf: number;
  readonly renewLeaf: number;
  readonly ca: number;
  readonly renewCa: number;
}

/**
 * `years` is the configured lifetime of leaf certificates. They are renewed with a third of it left, which gives users
 * time to copy a new kubeconfig. The CA outlives them.
 */
export function lifetimesOf(years = 1): Lifetimes {
  const ca = Math.max(10, 2 * years) * 365;
  return { leaf: years * 365, renewLeaf: years * 120, ca, renewCa: ca / 2 };
}

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export function validityOf(certificatePem: string): Validity {
  const { validFromDate, validToDate } = new X509Certificate(certificatePem);
  return { notBeforeMs: validFromDate.getTime(), notAfterMs: validToDate.getTime() };
}

export const isValidAt = ({ notBeforeMs, notAfterMs }: Validity, nowMs: number): boolean =>
  notBeforeMs <= nowMs && nowMs < notAfterMs;

/**
 * Whether a certificate is not valid now or expires soon. A leaf is also renewed if it outlasts its configured
 * lifetime, as one does that was issued while the clock was ahead.
 */
export function needsRenewal(validity: Validity, kind: 'ca' | 'leaf', days: Lifetimes, nowMs: number): boolean {
  if (!isValidAt(validity, nowMs)) return true;
  const leftDays = (validity.notAfterMs - nowMs) / DAY_MS;
  return kind === 'ca' ? leftDays < days.renewCa : leftDays < days.renewLeaf || leftDays > days.leaf + 1;
}

interface IssueRequest extends Omit<CertificateRequest, 'notBeforeMs' | 'notAfterMs' | 'serial'> {
  /** The certificate that the new one replaces. */
  readonly previousPem?: string | undefined;
}

/**
 * Issues a certificate that expires in `days` days. The clock may be wrong, so a renewal never moves the start of a
 * leaf forward or the end of a CA back. A CA is valid from 1970: its copies in kubeconfigs cannot be replaced.
 */
export function issueCertificate(
  { previousPem, ...request }: IssueRequest,
  days: number,
  { clock, random }: { readonly clock: Pick<Clock, 'now'>; readonly random: Random },
  issuer?: CertificateAndKey,
): CertificateAndKey {
  const nowMs = clock.now();
  // Backdated by an hour, because clients' clocks may be behind.
  const fresh = { notBeforeMs: nowMs - HOUR_MS, notAfterMs: nowMs + days * DAY_MS };
  const previous = previousPem === undefined ? fresh : validityOf(previousPem);
  const dates =
    request.use === 'ca'
      ? { notBeforeMs: 0, notAfterMs: Math.max(fresh.notAfterMs, previous.notAfterMs) }
      : { notBeforeMs: Math.min(fresh.notBeforeMs, previous.notBeforeMs), notAfterMs: fresh.notAfterMs };
  return makeCertificate({ ...request, ...dates, serial: random.bytes(16) }, issuer);
}
