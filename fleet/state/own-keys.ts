/**
 * Generates the secrets of this machine's processes. They never leave the machine; only public keys and hashes are
 * shared.
 */
import { createHash } from 'node:crypto';
import path from 'node:path';
import type { MachineRecord, MachineRole, ProcessKeys } from '../../schemas/fleet/machine-record.js';
import { ensurePassword, ensureUserKey, makePrivateDirectory } from '../permissions/secret-files.js';

const controlRoles: readonly MachineRole[] = ['agent', 'host', 'gateway', 'operator'];

export interface KeyFiles {
  readonly bus: string;
  readonly store: string;
}

export function keyFilesOf(directory: string, role: MachineRole): KeyFiles {
  const own = path.join(directory, 'keys', role);
  return { bus: path.join(own, 'bus.nkey'), store: path.join(own, 'store.password') };
}

/** The public keys and hashes for this machine's record. Generates any keys that are missing. */
export function ensureProcessKeys(
  directory: string,
  isControlPlane: boolean,
  runtime: string,
): Pick<MachineRecord, 'keys' | 'simulated'> {
  return { keys: ownKeys(directory, isControlPlane), ...(runtime === 'simulated' && { simulated: 1 }) };
}

function ownKeys(directory: string, isControlPlane: boolean): MachineRecord['keys'] {
  const keys = (isControlPlane ? controlRoles : (['agent'] as const)).map(
    (role) => [role, keysOf(directory, role)] as const,
  );
  return Object.fromEntries(keys);
}

function keysOf(directory: string, role: MachineRole): ProcessKeys {
  const files = keyFilesOf(directory, role);
  makePrivateDirectory(path.dirname(files.bus));
  const bus = ensureUserKey(files.bus).publicKey;
  if (role !== 'host' && role !== 'gateway') return { bus };
  return { bus, store: createHash('sha256').update(ensurePassword(files.store)).digest('hex') };
}
