/** The certificate of an admission rule's server. Its CA signs nothing else, and the CA's key is discarded. */
import { randomBytes, X509Certificate } from 'node:crypto';
import { makeCertificate } from '../../../gateway/access/certificate.js';

const DAY_MS = 86_400_000;
const LIFETIME_MS = 3_650 * DAY_MS;
const RENEW_BEFORE_MS = 365 * DAY_MS;

/** The data of a TLS Secret, in base64. */
export type TlsData = Readonly<Record<'ca.crt' | 'tls.crt' | 'tls.key', string>>;

export function issueWebhookCertificate(names: { dnsNames?: string[]; addresses?: string[] }): TlsData {
  const validity = () => ({
    notBeforeMs: Date.now() - DAY_MS,
    notAfterMs: Date.now() + LIFETIME_MS,
    serial: randomBytes(16),
  });
  // During a renewal two CAs are trusted, and OpenSSL tells them apart by name.
  const commonName = `troupe-extension-ca-${randomBytes(4).toString('hex')}`;
  const ca = makeCertificate({ commonName, use: 'ca', ...validity() });
  const server = makeCertificate({ commonName: 'troupe-extension', use: 'server', ...names, ...validity() }, ca);
  return { 'ca.crt': btoa(ca.certificatePem), 'tls.crt': btoa(server.certificatePem), 'tls.key': btoa(server.keyPem) };
}

/** Keeping a certificate lets old and new pods both serve during a rollout. */
export function isReusable(data: Partial<TlsData> | undefined): data is TlsData {
  try {
    const { validToDate } = new X509Certificate(atob(data!['tls.crt']!));
    return Boolean(data!['ca.crt']) && validToDate.getTime() > Date.now() + RENEW_BEFORE_MS;
  } catch {
    return false;
  }
}
