/** The real programs of the backup checks. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { RESTIC, RESTIC_VERSION } from '../../../features/backups/restic/find-restic.js';
import { findProgram } from '../../../server/dependencies/find-program.js';
import { BACKUP_PROGRAMS } from '../../../tools/test-runner/test-backup-programs.js';
import { root } from '../source-rules.js';
import { buildGoProgram } from './build-go-program.js';
import { goModuleSource } from './go-modules.js';

/** For `skipIf`. */
export const whyNoBackupCheck = process.env['TROUPE_TEST_BACKUPS'] ? undefined : 'belongs to a backup check';

/** Returns the executable, which Troupe processes that inherit this environment then find too. */
export async function provideRestic(): Promise<string> {
  const found = await findProgram(RESTIC);
  const file = 'path' in found ? found.path : await buildRestic();
  process.env['TROUPE_RESTIC_DIR'] = path.dirname(file);
  return file;
}

/** conda-forge lacks the pinned release. The build is optimized, because checks measure restic's speed. */
async function buildRestic(): Promise<string> {
  const name = `restic-${RESTIC_VERSION}/restic`;
  const built = path.join(root, 'build', name);
  if (existsSync(built)) return built;
  const from = await goModuleSource(`github.com/restic/restic@v${RESTIC_VERSION}`);
  return buildGoProgram({ name, from, main: './cmd/restic' });
}

export const provideOldRestic = BACKUP_PROGRAMS['old-restic'];
export const provideWeed = BACKUP_PROGRAMS.weed;
export const provideEtcd = (): Promise<string> => BACKUP_PROGRAMS.etcd();
