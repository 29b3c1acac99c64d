/** Validates the CA bundle that verifies a webhook's certificate. */
import { X509Certificate } from 'node:crypto';
import type { CustomResourceDefinition } from './definition.js';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/** Splits a bundle into one PEM block per certificate. */
export const certificatesIn = (pem: string): readonly string[] => pem.match(CERTIFICATE) ?? [];

/**
 * Returns Go's error message for an unusable bundle (base64-encoded PEM), or undefined for a valid or empty one. One
 * valid certificate is enough.
 */
export function findCaBundleError(base64 = ''): string | undefined {
  const text = Buffer.from(base64, 'base64').toString('latin1');
  if (text === '') return undefined;
  if (!text.includes('-----BEGIN ')) return 'unable to parse bytes as PEM block';
  const certificates = certificatesIn(text);
  if (certificates.length === 0) return 'no valid certificate authority data seen';
  return certificates.some(isReadable) ? undefined : 'failed to parse certificate: x509: malformed certificate';
}

function isReadable(pem: string): boolean {
  try {
    new X509Certificate(pem);
    return true;
  } catch {
    return false;
  }
}

/** The CA bundle of the CRD's conversion webhook. */
export const caBundleOf = ({ spec }: CustomResourceDefinition): string | undefined =>
  spec.conversion?.webhook?.clientConfig?.caBundle;
