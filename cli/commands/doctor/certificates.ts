/** Checks the certificates that this machine's client depends on. */
import { X509Certificate } from 'node:crypto';
import { getCertificateStatus, needsAttention } from '../../../schemas/findings/certificate-status.js';
import type { ClusterClient } from '../../../client/cluster-client.js';
import { bad, type Finding, warn, ok } from '../../../schemas/findings/finding.js';

function checkExpiry(name: string, seen: X509Certificate, nowMs: number, fix: string): Finding {
  const about = `certificate: ${name}`;
  const status = getCertificateStatus({ what: name, where: '', renewedBy: '', seen }, nowMs);
  const { daysLeft = 0, problem } = status;
  if (problem !== undefined) return bad(about, `is ${problem}`, `check the clock, then ${fix}`);
  if (daysLeft < 0) return bad(about, `expired ${-daysLeft} days ago`, fix);
  const message = `expires in ${daysLeft} days`;
  return needsAttention(status) ? warn(about, message, fix) : ok(about, message);
}

/** The certificates of the client's kubeconfig, and the one that the server presented. */
export function certificateFindings(
  client: ClusterClient,
  served: X509Certificate | undefined,
  renew: string,
): Finding[] {
  const ca = client.config.cluster.content('certificate-authority');
  const own = client.config.user.content('client-certificate');
  const certificates: [string, X509Certificate | undefined][] = [
    ['authority', ca ? new X509Certificate(ca) : undefined],
    ['API server', served],
    ['administrator', own ? new X509Certificate(own) : undefined],
  ];
  return certificates.flatMap(([name, certificate]) =>
    certificate ? [checkExpiry(name, certificate, Date.now(), renew)] : [],
  );
}
