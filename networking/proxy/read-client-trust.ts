/** Reads the CAs and revocation lists for client certificates from a Secret. The PEM is re-encoded, not copied. */
import { createSecureContext } from 'node:tls';
import { pemBlocks } from '../../schemas/kinds/access/certificate-request.js';
import type { ClientCaBundle } from './routing-table.js';
import { readCaBundle } from './read-ca-bundle.js';

export type ParsedClientTrust = ClientCaBundle | { readonly problem: string };

/** `data` is the Secret's base64-encoded data. */
export function readClientTrust(data: Readonly<Record<string, string>> = {}): ParsedClientTrust {
  const [bundle = '', list = ''] = [data['ca.crt'], data['ca.crl']].map((value = '') =>
    Buffer.from(value, 'base64').toString('latin1'),
  );
  const read = readCaBundle({ 'ca.crt': bundle });
  if ('problem' in read) return read;
  if (list === '') return { authorities: read.pem };
  const revoked = revocationLists(list);
  return revoked ? { authorities: read.pem, revoked } : { problem: 'has a malformed ca.crl' };
}

function revocationLists(text: string): string | undefined {
  const lists = pemBlocks(text)
    .filter(({ type }) => type === 'X509 CRL')
    .map(({ der }) =>
      Buffer.from(der)
        .toString('base64')
        .replaceAll(/.{1,64}/g, '$&\n'),
    )
    .map((lines) => `-----BEGIN X509 CRL-----\n${lines}-----END X509 CRL-----\n`);
  try {
    createSecureContext({ crl: lists, ca: [] }); // Node has no other parser for revocation lists.
    return lists.join('');
  } catch {
    return undefined;
  }
}
