/** Backs up the cluster and its built-in volumes with restic, restores volumes, and moves them between nodes. */
import type { Feature } from '../feature.js';
import { backupDefinitions } from '../../schemas/backups/backup-definitions.js';
import { backupRules } from './backup-rules.js';
import { forwardClusterJobs } from './node/forward-cluster-jobs.js';
import { serveContainer } from './user-side/serve-container.js';
import { BackupController } from './controller/backup-controller.js';
import { createLazyBackups } from './node/lazy-backups.js';

export const backupsFeature = (): Feature => ({
  name: 'backups',
  definitions: [backupDefinitions],
  plugins: ({ authorizer }) => ({ beforeServiceAccount: [backupRules(authorizer)] }),
  node: async (context) => ({
    createBackups(agent) {
      const [backups, userLink] = [createLazyBackups(context, agent), context.machine?.userLink];
      return userLink ? forwardClusterJobs(backups, userLink) : backups;
    },
  }),
  serveContainerNode: serveContainer,
  host: (deps) => ({ controllers: () => [new BackupController(deps)] }),
});
