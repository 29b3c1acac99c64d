/** Reads this machine's certificates and keys, any of which may be missing or damaged. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { type Fleet, runsControlPlane } from '../../schemas/fleet/machines.js';
import { tryReadText } from '../../runtime/process/try-read.js';
import type { FleetDirectory } from './fleet-directory.js';

const PEM_NAMES = ['ca', 'caKey', 'certificate', 'key'] as const;
type PemName = (typeof PEM_NAMES)[number];

/** Undefined if the file is missing or cannot be parsed. */
export function storedPem(directory: FleetDirectory, name: PemName): string | undefined {
  const pem = tryReadText(directory.path(name)).trim();
  try {
    void (name === 'ca' || name === 'certificate' ? new X509Certificate(pem) : createPrivateKey(pem));
    return pem;
  } catch {
    return undefined;
  }
}

/** The missing or damaged files that a control-plane node can reissue. */
export const findReissuable = (directory: FleetDirectory): readonly string[] =>
  PEM_NAMES.filter((name) => name !== 'caKey' && storedPem(directory, name) === undefined).map((name) =>
    directory.path(name),
  );

export const describeDamage = (directory: FleetDirectory, name: 'ca' | 'caKey'): string =>
  `${directory.path(name)} is missing or damaged: copy it from a control-plane node that has it, or restore a backup`;

/** One line with the cause and the fix if the file that this machine cannot reissue is unusable. Needs root. */
export function describeDamagedCa(directory: FleetDirectory, fleet: Fleet): string | undefined {
  const name = runsControlPlane(fleet) ? 'caKey' : 'ca';
  return storedPem(directory, name) === undefined ? describeDamage(directory, name) : undefined;
}
