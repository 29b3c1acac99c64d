/** Reports the API server's certificate and the cluster's CAs if they are about to expire. Both should renew themselves. */
import { X509Certificate } from 'node:crypto';
import { certificatesIn } from '../../../schemas/custom/ca-bundle.js';
import {
  EXPIRY_WARNING_MS,
  getCertificateStatus,
  needsAttention,
  RENEWED_BY,
} from '../../../schemas/findings/certificate-status.js';
import { ofControlPlane } from './containment-reports.js';
import type { Finding } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

export interface ApiCertificates {
  /** Undefined if the API server cannot be asked. */
  readonly certificatePem: string | undefined;
  /** The CA that signs comes first. A retired one after it may expire. */
  readonly caPem: string;
}

export type ReadApiCertificates = () => Promise<ApiCertificates>;

/** Shown to those who may list nodes. */
export async function reportExpiringCertificates(
  read: ReadApiCertificates | undefined,
  scope: Pick<ProblemScope, 'includes'>,
  nowMs: number,
): Promise<Report[]> {
  if (!read || !(await scope.includes('nodes', undefined))) return [];
  const { certificatePem, caPem } = await read();
  return [
    ...reportExpiry('api-server', "The API server's certificate", RENEWED_BY.server, certificatePem, nowMs),
    ...reportExpiry('cluster-ca', "The cluster's CA certificate", RENEWED_BY.ca, certificatesIn(caPem)[0], nowMs),
  ];
}

function reportExpiry(name: string, what: string, renewedBy: string, pem: string | undefined, nowMs: number): Report[] {
  if (pem === undefined) return [];
  const seen = new X509Certificate(pem);
  const status = getCertificateStatus({ what, where: name, renewedBy, seen }, nowMs);
  if (!needsAttention(status)) return [];
  const endMs = seen.validToDate.getTime();
  const expiry = `${endMs < nowMs ? 'expired' : 'expires'} on ${status.ends!.slice(0, 10)}`;
  const finding: Finding = {
    reason: 'ClusterCertificateExpiring',
    sinceMs: Math.min(nowMs, endMs - EXPIRY_WARNING_MS),
    cause: `${what} ${status.problem === undefined ? expiry : `is ${status.problem}`}. Clients refuse an invalid one.`,
    advice: `It is renewed by ${renewedBy}. Check the clock, and look for "failed to renew certificates" in the log.`,
  };
  return [ofControlPlane(name, finding, 'troupe certs')];
}
