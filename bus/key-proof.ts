/**
 * Proves the possession of a user key to an HTTPS server. The client signs a value that is unique to the TLS connection,
 * so the proof cannot be replayed and does not depend on a clock.
 */
import type { TLSSocket } from 'node:tls';
import { isSignedByUser, signAsUser } from './user-keys.js';

const SCHEME = 'Troupe-Machine ';
const LABEL = 'EXPORTER-troupe-machine-proof';

/** The label also keeps the signature distinct from those that the key makes for NATS. */
const challengeOf = (socket: TLSSocket): Buffer =>
  Buffer.concat([Buffer.from(LABEL), socket.exportKeyingMaterial(32, LABEL, Buffer.alloc(0))]);

/** Returns the Authorization header for requests on this connection. */
export const createKeyProof = (seed: string, socket: TLSSocket): string =>
  `${SCHEME}${signAsUser(seed, challengeOf(socket)).toString('base64url')}`;

export function hasKeyProof(publicKey: string, authorization: string | undefined, socket: TLSSocket): boolean {
  if (!authorization?.startsWith(SCHEME)) return false;
  return isSignedByUser(publicKey, challengeOf(socket), Buffer.from(authorization.slice(SCHEME.length), 'base64url'));
}
