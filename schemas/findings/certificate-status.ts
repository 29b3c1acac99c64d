/** Computes and formats certificate expiry for `troupe certs`, `troupe doctor`, the problems and the dashboard. Pure. */

/** The part of Node's X509Certificate that is needed. */
interface Validity {
  readonly validTo: string;
  readonly validFromDate: Date;
}

/** A certificate presented by a server or read from a file. */
export interface ObservedCertificate {
  readonly what: string;
  readonly where: string;
  readonly renewedBy: string;
  /** The certificate, or the reason why it could not be retrieved. */
  readonly seen: Validity | string;
}

export interface CertificateStatus {
  readonly what: string;
  readonly where: string;
  readonly renewedBy: string;
  /** RFC 3339. Absent if the certificate could not be retrieved. */
  readonly ends?: string;
  /** Whole days until expiry; negative once expired. */
  readonly daysLeft?: number;
  /** Why the certificate could not be retrieved, or that it is not yet valid. */
  readonly problem?: string;
}

export const RENEWED_BY = {
  server: 'the API server, after two thirds of its lifetime',
  ca: 'the control plane, after half of its lifetime, with the same key',
} as const;

const DAY_MS = 86_400_000;
/** Certificates are renewed months ahead, so one this close to expiry needs attention. */
const EXPIRY_WARNING_DAYS = 30;
export const EXPIRY_WARNING_MS = EXPIRY_WARNING_DAYS * DAY_MS;

export function getCertificateStatus({ seen, ...facts }: ObservedCertificate, nowMs: number): CertificateStatus {
  if (typeof seen === 'string') return { ...facts, problem: seen };
  const endMs = Date.parse(seen.validTo);
  const daysLeft = Math.floor((endMs - nowMs) / DAY_MS);
  const line = { ...facts, ends: new Date(endMs).toISOString(), daysLeft };
  if (seen.validFromDate.getTime() <= nowMs) return line;
  const start = seen.validFromDate.toISOString().replace('.000', '');
  return { ...line, problem: `not yet valid (starts ${start})` };
}

export const needsAttention = ({ daysLeft = 0, problem }: CertificateStatus): boolean =>
  problem !== undefined || daysLeft < EXPIRY_WARNING_DAYS;

export const isNotYetValid = ({ ends, problem }: CertificateStatus): boolean =>
  ends !== undefined && problem !== undefined;

export function formatCells({
  what,
  where,
  renewedBy,
  ends,
  daysLeft = 0,
  problem,
}: CertificateStatus): readonly string[] {
  const left = daysLeft < 0 ? `expired ${-daysLeft}d ago` : `${daysLeft}d`;
  return [what, where, ends?.slice(0, 10) ?? '?', problem ?? left, renewedBy];
}
