/**
 * Reads CA certificates from a ConfigMap. The PEM is re-encoded after parsing, so no user text reaches the proxy's
 * files.
 */
import { X509Certificate } from 'node:crypto';
import { pemBlocks } from '../../schemas/kinds/access/certificate-request.js';

/** The PEM, or a problem phrased to follow the object's name. */
export type ParsedCaBundle = { readonly pem: string } | { readonly problem: string };

export function readCaBundle(data: Readonly<Record<string, string>> = {}): ParsedCaBundle {
  const text = data['ca.crt'];
  if (!text) return { problem: 'has no ca.crt' };
  try {
    const all = pemBlocks(text)
      .filter(({ type }) => type === 'CERTIFICATE')
      .map(({ der }) => String(new X509Certificate(der)));
    return all.length > 0 ? { pem: all.join('') } : { problem: 'has no certificate in ca.crt' };
  } catch {
    return { problem: 'has a malformed certificate in ca.crt' };
  }
}
