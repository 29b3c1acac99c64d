/** Generates HAProxy's certificate files and the crt-lists that select a certificate by server name. */
import { hash } from 'node:crypto';
import type { ServerName, RoutingTable, TlsService } from '../../../networking/proxy/routing-table.js';

export const DEFAULT_CERTIFICATE = 'own.pem';

export const fileOf = (certificate: string): string => `${certificate}.pem`;

export function certificateTexts({ certificates, listeners }: RoutingTable, own: string): Map<string, string> {
  const texts = new Map([
    [DEFAULT_CERTIFICATE, own],
    ...Object.entries(certificates).map(
      ([id, { chain, key }]) => [fileOf(id), withoutEmptyLines(`${chain}\n${key}\n`)] as const,
    ),
  ]);
  for (const name of listeners.flatMap(({ serves }) => (serves.protocol === 'TLS' ? serves.names : []))) {
    const caBundle = caBundleOf(name);
    if (caBundle === undefined) continue;
    texts.set(clientsFile(caBundle), caBundle);
    if (name.requested?.revoked) texts.set(revokedFile(caBundle), name.requested.revoked);
    for (const file of plainFilesOf(name)) texts.set(clientAuthFile(file, caBundle), texts.get(file) ?? own);
  }
  return texts;
}

/** The revocation lists are part of the text, so that the same CAs with other lists get other files. */
const caBundleOf = ({ clients, invited, requested }: ServerName): string | undefined =>
  clients ?? invited ?? (requested && `${requested.authorities}${requested.revoked ?? ''}`);

/**
 * Whether handshakes succeed with invalid client certificates. HAProxy can allow that only for a whole port, so it is
 * off if any name on the port relies on the handshake alone. Names with `invited` then request no certificate.
 */
export const ignoresInvalidClientCertificates = ({ names }: TlsService): boolean =>
  names.some(({ invited, requested }) => (invited ?? requested) !== undefined) &&
  names.every(({ clients }) => clients === undefined);

const revokedFile = (caBundle: string): string => `${clientsFile(caBundle)}.crl`;

const clientsFile = (caBundle: string): string => `${hash('sha256', caBundle).slice(0, 16)}.ca.pem`;

/**
 * One certificate may be used for a name with client authentication and for one without. HAProxy needs a file for each.
 */
const clientAuthFile = (file: string, clients: string): string => `${clientsFile(clients)}.${file}`;

/** On the runtime socket, an empty line ends the payload. */
const withoutEmptyLines = (text: string): string => text.replaceAll(/\n{2,}/g, '\n');

/** A name that no client requests. Without a name, HAProxy would use a certificate for all names that it contains. */
const NO_NAME = 'none.invalid';

/**
 * The first entry is the default certificate. HAProxy prefers a wildcard's ECDSA certificate to a host's own RSA
 * certificate, so wildcard entries exclude the hosts that have their own.
 */
export function certificateList(serves: TlsService): Map<string, readonly string[]> {
  const { otherNames } = serves;
  const names = ignoresInvalidClientCertificates(serves) ? serves.names : serves.names.map(withoutOptionalClientAuth);
  const list = new Map<string, string[]>();
  const catchAll = names.find(({ name }) => name === '');
  for (const file of catchAll?.certificates?.length ? filesOf(catchAll) : [])
    list.set(file, [...clientAuthOptions(catchAll!), NO_NAME]);
  if (list.size === 0 && (catchAll || otherNames === 'serve')) list.set(DEFAULT_CERTIFICATE, [NO_NAME]);
  const terminating = names.filter(({ name, mode }) => name !== '' && mode !== 'passthrough');
  for (const entry of terminating) {
    const below = entry.name.startsWith('*.') ? terminating.filter(({ name }) => isBelow(name, entry.name)) : [];
    for (const file of filesOf(entry)) {
      const others = below.filter((other) => !filesOf(other).includes(file));
      list.set(file, [
        ...(list.get(file) ?? clientAuthOptions(entry)),
        entry.name,
        ...others.map(({ name }) => `!${name}`),
      ]);
    }
  }
  return list;
}

const withoutOptionalClientAuth = (name: ServerName): ServerName =>
  name.invited === undefined ? name : { ...name, invited: undefined };

/** The client certificate options, which precede the names. */
function clientAuthOptions(name: ServerName): readonly string[] {
  const caBundle = caBundleOf(name);
  const verify = name.clients === undefined ? 'optional' : 'required';
  if (caBundle === undefined) return [];
  const revoked = name.requested?.revoked ? ` crl-file ${revokedFile(caBundle)}` : '';
  return [`[verify ${verify} ca-file ${clientsFile(caBundle)}${revoked}]`];
}

const plainFilesOf = ({ certificates = [] }: ServerName): readonly string[] =>
  certificates.length > 0 ? certificates.map(fileOf) : [DEFAULT_CERTIFICATE];

function filesOf(name: ServerName): readonly string[] {
  const caBundle = caBundleOf(name);
  return plainFilesOf(name).map((file) => (caBundle === undefined ? file : clientAuthFile(file, caBundle)));
}

const isBelow = (name: string, wildcard: string): boolean => name !== wildcard && name.endsWith(wildcard.slice(1));
