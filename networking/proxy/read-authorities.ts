/** The certificates of authorities in a ConfigMap. What a proxy's files get is written anew from what was understood, so no text of a user is in it. */
import { X509Certificate } from 'node:crypto';
import { pemBlocks } from '../../schemas/kinds/access/certificate-request.js';

/** PEM, or what is wrong, in a clause. */
export type ReadAuthorities = { readonly pem: string } | { readonly flaw: string };

export function readAuthorities(data: Readonly<Record<string, string>> = {}): ReadAuthorities {
  const text = data['ca.crt'];
  if (!text) return { flaw: 'has no ca.crt' };
  try {
    const all = pemBlocks(text)
      .filter(({ type }) => type === 'CERTIFICATE')
      .map(({ der }) => String(new X509Certificate(der)));
    return all.length > 0 ? { pem: all.join('') } : { flaw: 'has no certificate in ca.crt' };
  } catch {
    return { flaw: 'has an unreadable certificate' };
  }
}
