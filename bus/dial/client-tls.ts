/** Decides which CAs a client trusts, and which name it sends and verifies. */
import { isIP } from 'node:net';
import tls, { type ConnectionOptions } from 'node:tls';

let isMachineTrusted = false;

/**
 * Adds the machine's trust store to the process's default CAs, which are Node's own and `NODE_EXTRA_CA_CERTS`. Call it
 * only for a connection without a CA, because reading the store takes several megabytes.
 */
function trustMachineCas(): void {
  if (isMachineTrusted) return;
  tls.setDefaultCACertificates([...new Set([...tls.getCACertificates(), ...tls.getCACertificates('system')])]);
  isMachineTrusted = true;
}

/** The certificate is verified against `options.servername`, or else `hostname`. A `ca` replaces the default CAs. */
export function clientTlsOptions(hostname: string, options: ConnectionOptions): ConnectionOptions {
  if (!options.ca && !options.secureContext && options.rejectUnauthorized !== false) trustMachineCas();
  // A certificate does not name the zone of an IPv6 address.
  const name = options.servername || hostname.replace(/%.*/, '');
  return {
    ...options,
    // Go trusts every certificate of a bundle, also an intermediate or the server's own. OpenSSL trusts only roots.
    allowPartialTrustChain: Boolean(options.ca),
    // SNI does not allow IP addresses. Without a server name, Node verifies `host`.
    servername: isIP(name) ? '' : name,
    host: name,
  };
}
