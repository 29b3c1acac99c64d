/** Checks certificate expiry. */
import { X509Certificate } from 'node:crypto';
import type { ClusterClient } from '../../../client/cluster-client.js';
import { bad, type Finding, warn, ok } from '../../../schemas/findings/finding.js';

const dayMs = 86_400_000;
/** Within this many days of expiry, a restart renews the certificate. */
const soonDays = 30;

function checkExpiry(name: string, certificate: X509Certificate, nowMs: number, fix: string): Finding {
  const about = `certificate: ${name}`;
  if (certificate.validFromDate.getTime() > nowMs)
    return bad(about, `is not valid before ${certificate.validFromDate.toISOString()}`, `check the clock, then ${fix}`);
  const days = Math.floor((Date.parse(certificate.validTo) - nowMs) / dayMs);
  if (days < 0) return bad(about, `expired ${-days} days ago`, fix);
  const message = `expires in ${days} days`;
  return days < soonDays ? warn(about, message, fix) : ok(about, message);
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
