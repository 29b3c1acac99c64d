/** The real programs of the backup checks. */
import path from 'node:path';
import { BACKUP_PROGRAMS } from '../../../tools/test-runner/test-backup-programs.js';

/** For `skipIf`. */
export const whyNoBackupCheck = process.env['TROUPE_TEST_BACKUPS'] ? undefined : 'belongs to a backup check';

/** Returns the executable, which Troupe processes that inherit this environment then find too. */
export async function provideRestic(): Promise<string> {
  const file = await BACKUP_PROGRAMS.restic();
  process.env['TROUPE_RESTIC_DIR'] = path.dirname(file);
  return file;
}

export const provideWeed = BACKUP_PROGRAMS.weed;
export const provideEtcd = (): Promise<string> => BACKUP_PROGRAMS.etcd();
