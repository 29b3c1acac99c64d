/**
 * Proves a worker's identity to a join server. The worker signs a value that is unique to the TLS connection with its
 * agent's key, so the proof cannot be replayed and does not depend on a clock.
 */
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { isSignedByUser, signAsUser } from '../../bus/user-keys.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { keyFilesOf } from '../state/own-keys.js';

const SCHEME = 'Troupe-Machine ';
const LABEL = 'EXPORTER-troupe-machine-proof';

/** The label also keeps the signature distinct from those that the key makes for NATS. */
const challengeOf = (socket: TLSSocket): Buffer =>
  Buffer.concat([Buffer.from(LABEL), socket.exportKeyingMaterial(32, LABEL, Buffer.alloc(0))]);

/** Returns the Authorization header for requests on this connection. Throws if the key cannot be read. */
export function createMachineProof({ directory }: FleetDirectory, socket: TLSSocket): string {
  const seed = readFileSync(keyFilesOf(directory, 'agent').bus, 'utf8');
  return `${SCHEME}${signAsUser(seed, challengeOf(socket)).toString('base64url')}`;
}

export function hasMachineProof({ headers, socket }: IncomingMessage, { keys }: MachineRecord): boolean {
  if (!keys.agent || !headers.authorization?.startsWith(SCHEME)) return false;
  const signature = Buffer.from(headers.authorization.slice(SCHEME.length), 'base64url');
  return isSignedByUser(keys.agent.bus, challengeOf(socket as TLSSocket), signature);
}
