/** The API's CA as it is persisted. During a key rotation there are two CAs, and both are trusted. */
import { X509Certificate } from 'node:crypto';
import { certificatesIn } from '../../schemas/custom/ca-bundle.js';
import type { CertificateAndKey } from './certificate.js';

/** The inherited certificate and key sign server certificates. */
export interface StoredCa extends CertificateAndKey {
  /** The incoming CA. It already signs client certificates, so that users need a new kubeconfig only once. */
  readonly next?: CertificateAndKey | undefined;
  /** The outgoing CA. It no longer signs, but its certificates are still accepted. */
  readonly formerPem?: string | undefined;
  /** The cluster's original CA certificate, once it has been replaced. Pod addresses are derived from it. */
  readonly firstPem?: string | undefined;
}

export const trustedPem = ({ certificatePem, next, formerPem = '' }: StoredCa): string =>
  certificatePem + (next?.certificatePem ?? formerPem);

export const clientSigner = (ca: StoredCa): CertificateAndKey => ca.next ?? ca;

export const firstPemOf = ({ firstPem, certificatePem }: StoredCa): string => firstPem ?? certificatePem;

/** Whether one of the CAs in the PEM bundle signed the certificate. */
export const isSignedByOneOf = (certificate: X509Certificate, pem: string): boolean =>
  certificatesIn(pem).some((encoded) => certificate.verify(new X509Certificate(encoded).publicKey));

/** Whether a previously trusted CA key is missing from `afterPem`. Relies on CA certificates being self-signed. */
export const removesTrustedCa = (beforePem: string, afterPem: string): boolean =>
  certificatesIn(beforePem).some((encoded) => !isSignedByOneOf(new X509Certificate(encoded), afterPem));
