/** Finds restic and SeaweedFS on the PATH, or installs them from conda-forge below build/. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { findRestic } from '../../features/backups/restic/find-restic.js';
import { onPath } from '../../server/dependencies/inspect-dependency.js';

/** For `skipIf`. */
export const whyNoBackupCheck = process.env['TROUPE_TEST_BACKUPS'] ? undefined : 'belongs to a backup check';

function fromCondaForge(program: string, release: string): string {
  const prefix = path.resolve(import.meta.dirname, '..', '..', `conda-${program}`);
  const file = path.join(prefix, 'bin', program);
  if (!existsSync(file)) execFileSync('micromamba', ['create', '-qy', '-p', prefix, '-c', 'conda-forge', release]);
  return file;
}

/** Returns the executable, which Troupe processes that inherit this environment then find too. */
export async function provideRestic(): Promise<string> {
  const found = await findRestic();
  const file = 'path' in found ? found.path : fromCondaForge('restic', 'restic=0.18.1');
  process.env['TROUPE_RESTIC_DIR'] = path.dirname(file);
  return file;
}

export const provideWeed = (): string => (onPath('weed') ? 'weed' : fromCondaForge('weed', 'seaweedfs=4.18'));
