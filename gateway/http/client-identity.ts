/** Derives a TLS connection's user from the subject of its verified client certificate. */
import type { TLSSocket } from 'node:tls';
import type { ProxyClient, TrustedProxies } from '../access/trusted-proxies.js';
import { UNIDENTIFIED, type User } from '../access/user.js';

function listOf(value: string | readonly string[] | undefined): readonly string[] {
  if (value === undefined) return [];
  return typeof value === 'string' ? [value] : value;
}

/** The subject attribute that Kubernetes uses for a user's UID. */
const UID = '1.3.6.1.4.1.57683.2';

export interface ClientTrust {
  /** The PEM of the CA for user certificates. */
  readonly caPem: string;
  readonly proxies?: TrustedProxies | undefined;
}

/**
 * The common name is the user name, and the organizations are the groups. Returns undefined without a certificate, and
 * STRANGER for an invalid certificate or one with several UIDs.
 */
export function identityOf(socket: TLSSocket, { caPem, proxies }: ClientTrust): User | ProxyClient | undefined {
  const { subject, fingerprint256, valid_from, valid_to } = socket.getPeerCertificate();
  if (!subject) return undefined;
  const [name] = listOf(subject.CN);
  if (!socket.authorized || !name) return UNIDENTIFIED;
  const shown = proxies && socket.getPeerX509Certificate();
  const proxy = shown && proxies.clientOf(shown, name, caPem);
  if (proxy) return proxy;
  const uids = listOf(Object.entries(subject).find(([type]) => type === UID)?.[1]);
  if (uids.length > 1 || uids[0] === '') return UNIDENTIFIED;
  const credential = `X509SHA256=${fingerprint256.replaceAll(':', '').toLowerCase()}`;
  const certificate = { fromMs: Date.parse(valid_from), untilMs: Date.parse(valid_to) };
  const extra = { 'authentication.kubernetes.io/credential-id': [credential] };
  return { name, groups: listOf(subject.O), extra, certificate, ...(uids[0] && { uid: uids[0] }) };
}
