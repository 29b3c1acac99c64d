/**
 * Certificates for baseline servers. They are of the same kind as Troupe's, so that handshakes and encryption cost the
 * same.
 */
import { randomBytes } from 'node:crypto';
import { makeCertificate } from '../../gateway/access/certificate.js';

export interface TlsCredentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

const DAY_MS = 86_400_000;

/** Creates a CA and uses it to sign a server and a client certificate. */
export function makeCertificates(group = 'bench'): { server: TlsCredentials; client: TlsCredentials } {
  const now = Date.now();
  const times = { notBeforeMs: now - DAY_MS, notAfterMs: now + DAY_MS };
  const ca = makeCertificate({ commonName: 'bench', use: 'ca', serial: randomBytes(16), ...times });
  const issued = (use: 'server' | 'client'): TlsCredentials => {
    const request = {
      commonName: use,
      organizations: [group],
      use,
      serial: randomBytes(16),
      dnsNames: ['localhost'],
      addresses: ['127.0.0.1'],
      ...times,
    };
    const { certificatePem, keyPem } = makeCertificate(request, ca);
    return { ca: ca.certificatePem, cert: certificatePem, key: keyPem };
  };
  return { server: issued('server'), client: issued('client') };
}
