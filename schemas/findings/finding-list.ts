/** The response of `GET /troupe/v1/findings`: the checks of `troupe doctor` and `troupe certs` that a server can make. */
import type { CertificateStatus } from './certificate-status.js';
import type { Finding } from './finding.js';

export interface FindingList {
  /** RFC 3339. */
  readonly time: string;
  readonly findings: readonly Finding[];
  /** The certificate of the gateway that responded, and the CAs that it trusts. */
  readonly certificates: readonly CertificateStatus[];
}
