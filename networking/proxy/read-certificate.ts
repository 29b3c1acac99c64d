/**
 * Reads a TLS certificate from a Secret. The PEM is re-encoded after parsing, so no user text reaches the proxy's
 * files.
 */
import { createPrivateKey, hash, X509Certificate } from 'node:crypto';
import { pemBlocks } from '../../schemas/kinds/access/certificate-request.js';
import type { ProxyCertificate } from './routing-table.js';

export type ParsedCertificate =
  | (ProxyCertificate & {
      readonly id: string;
      /** The DNS names that the certificate is valid for. */
      readonly names: readonly string[];
    })
  | { readonly problem: string };

export const namesIn = ({ subjectAltName = '' }: Pick<X509Certificate, 'subjectAltName'>): string[] =>
  Array.from(subjectAltName.matchAll(/DNS:([^,\s]+)/g), ([, name]) => name!.toLowerCase());

/** Matches as browsers do: `*.example` covers one label. A wildcard host needs the same wildcard in the certificate. */
export const coversHost = (names: readonly string[], host: string): boolean =>
  names.includes(host) || names.includes(host.replace(/^[^.]+/, '*'));

const RSA_BITS_MIN = 2_048;

/** `data` is the base64-encoded data of a Secret of type `kubernetes.io/tls`. */
export function readCertificate(data: Readonly<Record<string, string>> = {}): ParsedCertificate {
  const [chainText, keyText] = [data['tls.crt'], data['tls.key']].map((encoded = '') =>
    Buffer.from(encoded, 'base64').toString('latin1'),
  );
  if (!chainText) return { problem: 'has no tls.crt' };
  if (!keyText) return { problem: 'has no tls.key' };
  try {
    const chain = pemBlocks(chainText)
      .filter(({ type }) => type === 'CERTIFICATE')
      .map(({ der }) => new X509Certificate(der));
    const [own] = chain;
    if (!own) return { problem: 'has no certificate in tls.crt' };
    if ([own.validFrom, own.validTo].some((time) => Number.isNaN(Date.parse(time))))
      return { problem: 'has a certificate with a malformed validity period' };
    const key = createPrivateKey(keyText);
    if (!own.checkPrivateKey(key)) return { problem: 'has a private key that does not match its certificate' };
    const { modulusLength = RSA_BITS_MIN } = key.asymmetricKeyDetails ?? {};
    if (modulusLength < RSA_BITS_MIN)
      return { problem: `has a ${modulusLength}-bit RSA key; at least ${RSA_BITS_MIN} bits are required` };
    const text = chain.map(String).join('');
    const pem = key.export({ type: 'pkcs8', format: 'pem' });
    return { id: hash('sha256', text).slice(0, 32), names: namesIn(own), chain: text, key: String(pem) };
  } catch {
    return { problem: 'has a malformed certificate or private key' };
  }
}
