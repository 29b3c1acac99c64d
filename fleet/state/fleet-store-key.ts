/** The store key of a fleet, which every control-plane node has beside its fleet file. */
import { createPrivateKey, hkdfSync } from 'node:crypto';
import path from 'node:path';
import { STORE_KEY_BYTES, storeKeyFileIn, writeStoreKey } from '../../server/control-plane/store-key-file.js';
import { differsFromAccepted, recoverAcceptedKey } from '../../server/control-plane/keep-store-key.js';
import type { FleetDirectory } from './fleet-directory.js';
import { storedPem } from './stored-pems.js';

const hostCopyIn = (data: string): string => storeKeyFileIn(path.join(data, 'host'));

/** Whether the node's file lacks the key with which its host has opened the store. */
export const hasLostFleetKey = (directory: FleetDirectory, data: string): boolean =>
  differsFromAccepted(directory.path('storeKey'), hostCopyIn(data));

/**
 * Without the file and the host's copy, the key is derived from that of the fleet's CA, which never changes. So all nodes arrive at the same
 * key without exchanging it, even those that joined or were restored with release 0.3.0. Undefined if both are lost.
 */
export function ensureFleetStoreKey(directory: FleetDirectory): Buffer | undefined {
  const file = directory.path('storeKey');
  const copy = directory.exists ? hostCopyIn(directory.read().data) : file;
  const secret = recoverAcceptedKey(file, copy);
  if (secret) return secret;
  const caKey = storedPem(directory, 'caKey');
  if (caKey === undefined) return undefined;
  const privateValue = createPrivateKey(caKey).export({ format: 'jwk' }).d!;
  const derived = Buffer.from(hkdfSync('sha256', privateValue, '', 'troupe store key', STORE_KEY_BYTES));
  writeStoreKey(file, derived);
  return derived;
}
