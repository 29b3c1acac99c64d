/** The file in the agent's data directory in which the supervisor records why the control plane refuses the machine. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import type { Standing } from '../../schemas/fleet/former-machine.js';

const fileIn = (dataDirectory: string): string => path.join(dataDirectory, 'standing');

export function readStanding(dataDirectory: string): Standing {
  const file = fileIn(dataDirectory);
  try {
    return readFileSync(file, 'utf8').trim() as Standing;
  } catch (error) {
    // The supervisor may delete the file at any moment.
    if (!existsSync(file)) return 'Member';
    throw error;
  }
}

/** A revocation is never overwritten, because a restored control plane may have lost it. */
export function writeStanding(dataDirectory: string, standing: Standing): void {
  if ([standing, 'Revoked'].includes(readStanding(dataDirectory))) return;
  if (standing === 'Member') return rmSync(fileIn(dataDirectory), { force: true });
  ensureDirectory(dataDirectory, 0o700);
  writeFileAtomicSync(fileIn(dataDirectory), `${standing}\n`, 0o600);
}
