/** Proves a worker's identity to a join server, with its agent's key. */
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { createKeyProof, hasKeyProof } from '../../bus/key-proof.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { keyFilesOf } from '../state/own-keys.js';

/** Returns the Authorization header for requests on this connection. Throws if the key cannot be read. */
export const createMachineProof = ({ directory }: FleetDirectory, socket: TLSSocket): string =>
  createKeyProof(readFileSync(keyFilesOf(directory, 'agent').bus, 'utf8'), socket);

export const hasMachineProof = ({ headers, socket }: IncomingMessage, { keys }: MachineRecord): boolean =>
  !!keys.agent && hasKeyProof(keys.agent.bus, headers.authorization, socket as TLSSocket);
