/** The API's authority as the store keeps it. While it gets another key there are two, and everybody trusts both. */
import { X509Certificate } from 'node:crypto';
import { certificatesIn } from '../../schemas/custom/ca-bundle.js';
import type { CertificateAndKey } from './certificate.js';

/** Its own certificate and key are those that sign for servers. */
export interface KeptAuthority extends CertificateAndKey {
  /** It signs for clients already, so that people need a new kubeconfig only once. */
  readonly next?: CertificateAndKey | undefined;
  /** It signs nothing any more, and what it has signed still counts. */
  readonly formerPem?: string | undefined;
  /** The certificate that the cluster began with, once it has another one: addresses of pods follow from it. */
  readonly firstPem?: string | undefined;
}

export const trustedPem = ({ certificatePem, next, formerPem = '' }: KeptAuthority): string =>
  certificatePem + (next?.certificatePem ?? formerPem);

export const signerOfClients = (authority: KeptAuthority): CertificateAndKey => authority.next ?? authority;

export const firstPemOf = ({ firstPem, certificatePem }: KeptAuthority): string => firstPem ?? certificatePem;

/** Whether one of the authorities in the PEM has signed it. */
export const isSignedByOneOf = (certificate: X509Certificate, pem: string): boolean =>
  certificatesIn(pem).some((one) => certificate.verify(new X509Certificate(one).publicKey));

/** Whether a key that counted before doesn't any more. An authority's certificate is signed by its own key. */
export const losesAuthority = (beforePem: string, afterPem: string): boolean =>
  certificatesIn(beforePem).some((one) => !isSignedByOneOf(new X509Certificate(one), afterPem));
