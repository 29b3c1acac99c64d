/** The certificate in a Secret. What a proxy's files get is written anew from what was understood, so no text of a user is in it. */
import { createPrivateKey, hash, X509Certificate } from 'node:crypto';
import { pemBlocks } from '../../schemas/kinds/access/certificate-request.js';
import type { EdgeCertificate } from './edge-table.js';

export type ReadCertificate =
  | (EdgeCertificate & {
      readonly id: string;
      /** The hosts that it names. */
      readonly names: readonly string[];
    })
  | { readonly flaw: string };

export const namesIn = ({ subjectAltName = '' }: Pick<X509Certificate, 'subjectAltName'>): string[] =>
  Array.from(subjectAltName.matchAll(/DNS:([^,\s]+)/g), ([, name]) => name!.toLowerCase());

/** As browsers see it: `*.example` stands for one label. For a wildcard, the certificate must have the same. */
export const isFor = (names: readonly string[], host: string): boolean =>
  names.includes(host) || names.includes(host.replace(/^[^.]+/, '*'));

const RSA_BITS_MIN = 2_048;

/** `data` of a Secret of type `kubernetes.io/tls`, in base64. */
export function readCertificate(data: Readonly<Record<string, string>> = {}): ReadCertificate {
  const [chainText, keyText] = [data['tls.crt'], data['tls.key']].map((one = '') =>
    Buffer.from(one, 'base64').toString('latin1'),
  );
  if (!chainText) return { flaw: 'has no tls.crt' };
  if (!keyText) return { flaw: 'has no tls.key' };
  try {
    const chain = pemBlocks(chainText)
      .filter(({ type }) => type === 'CERTIFICATE')
      .map(({ der }) => new X509Certificate(der));
    const [own] = chain;
    if (!own) return { flaw: 'has no certificate in tls.crt' };
    const key = createPrivateKey(keyText);
    if (!own.checkPrivateKey(key)) return { flaw: 'has a key that is not that of its certificate' };
    const { modulusLength = RSA_BITS_MIN } = key.asymmetricKeyDetails ?? {};
    if (modulusLength < RSA_BITS_MIN) return { flaw: `has a key of ${modulusLength} bits, which no browser takes` };
    const text = chain.map(String).join('');
    const pem = key.export({ type: 'pkcs8', format: 'pem' });
    return { id: hash('sha256', text).slice(0, 32), names: namesIn(own), chain: text, key: String(pem) };
  } catch {
    return { flaw: 'has an unreadable certificate or key' };
  }
}
