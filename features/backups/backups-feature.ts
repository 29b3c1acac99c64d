/** Backs up the cluster and its built-in volumes with restic, restores volumes, and moves them between nodes. */
import type { Feature } from '../feature.js';

export const backupsFeature = (): Feature => ({
  name: 'backups',
});
