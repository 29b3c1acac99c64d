/** The certificate of an admission rule's server. Its CA signs nothing else, and the CA's key is discarded. */
import { X509Certificate } from 'node:crypto';
import { issueCertificate } from '../../gateway/access/certificate-lifetime.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';

const DAY_MS = 86_400_000;
const LIFETIME_DAYS = 3_650;
const RENEW_BEFORE_MS = 365 * DAY_MS;
const CA_PREFIX = 'troupe-extension-ca-';

/** The data of a TLS Secret, in base64. */
export type TlsData = Readonly<Record<'ca.crt' | 'tls.crt' | 'tls.key', string>>;

export function issueWebhookCertificate(
  request: { dnsNames?: string[]; addresses?: string[]; previousPem?: string },
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): TlsData {
  // The cluster's clock may be behind that of the machine that deploys.
  const ports = { clock: { now: () => clock.now() - DAY_MS }, random };
  // During a renewal two CAs are trusted, and OpenSSL tells them apart by name.
  const commonName = CA_PREFIX + Buffer.from(random.bytes(4)).toString('hex');
  const ca = issueCertificate({ commonName, use: 'ca' }, LIFETIME_DAYS, ports);
  const server = issueCertificate(
    { commonName: 'troupe-extension', use: 'server', ...request },
    LIFETIME_DAYS,
    ports,
    ca,
  );
  return { 'ca.crt': btoa(ca.certificatePem), 'tls.crt': btoa(server.certificatePem), 'tls.key': btoa(server.keyPem) };
}

/** Keeping a certificate lets old and new pods both serve during a rollout. */
export function isReusable(data: Partial<TlsData> | undefined, nowMs: number): data is TlsData {
  return Boolean(data?.['ca.crt']) && (certificateOf(data)?.validToDate.getTime() ?? 0) > nowMs + RENEW_BEFORE_MS;
}

/** False for a certificate that the user has replaced with another issuer's. */
export const isRenewalDue = (data: Partial<TlsData> | undefined, nowMs: number): boolean =>
  certificateOf(data)?.issuer?.startsWith(`CN=${CA_PREFIX}`) === true && !isReusable(data, nowMs);

function certificateOf(data: Partial<TlsData> | undefined): X509Certificate | undefined {
  try {
    return new X509Certificate(atob(data?.['tls.crt'] ?? ''));
  } catch {
    return undefined;
  }
}
