/** Backs up the cluster and its built-in volumes with restic, restores volumes, and moves them between nodes. */
import type { Feature } from '../feature.js';
import { backupDefinitions } from '../../schemas/backups/backup-definitions.js';
import { backupRules } from './backup-rules.js';
import { BackupController } from './controller/backup-controller.js';

export const backupsFeature = (): Feature => ({
  name: 'backups',
  definitions: [backupDefinitions],
  plugins: ({ authorizer }) => ({ beforeServiceAccount: [backupRules(authorizer)] }),
  host: (deps) => ({ controllers: () => [new BackupController(deps)] }),
});
