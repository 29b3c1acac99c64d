/** Mutations of what commands and problems make of backups. */
import type { TestedMutation } from '../tested-mutations.js';

const OBJECTS = 'unit/features/backups/client/namespace-objects';
const RESTORED = { module: 'features/backups/client/objects/restored-objects.js', test: OBJECTS };
const COPIED = { module: 'features/backups/client/objects/copied-objects.js', test: OBJECTS };
const NODES = {
  module: 'features/backups/client/cluster/node-chooser.js',
  test: 'unit/features/backups/client/node-chooser',
};
const PROBLEMS = {
  module: 'features/problems/finder/backup-findings.js',
  test: 'unit/features/problems/finder/backup-findings',
};
const SUMMARY = { module: 'schemas/backups/claim-backup.js', test: 'unit/features/backups/client/coverage' };
const OF_TRANSFER = { module: 'features/backups/controller/transfer-phases.js', test: 'simulation/backup-stories' };

export const backupCommandMutations: readonly TestedMutation[] = [
  { ...OF_TRANSFER, name: 'a deleted claim is reported as moved', find: 'deleted.length === 0', replace: 'true' },
  { ...RESTORED, name: 'a finished Job runs again', find: '!conditions.some(', replace: '![].some(' },
  { ...RESTORED, name: 'a quota follows the workloads', find: 'return 2;', replace: 'return 7;' },
  { ...COPIED, name: "a copy gets the original's hosts", find: 'PUBLISHING.test(type)', replace: 'false' },
  { ...COPIED, name: "a copy writes to the original's host path", find: 'spec.replicas = 0;', replace: '' },
  { ...NODES, name: 'a volume leaves its site', find: 'one.node.site === from.node.site', replace: 'true' },
  { ...PROBLEMS, name: 'only a failed backup is overdue', find: 'return [overdue];', replace: 'return [];' },
  { ...SUMMARY, name: "an earlier claim's backup counts", find: 'claimUid !== claim.uid', replace: 'false' },
  {
    module: 'cli/commands/backup/verify.js',
    test: 'unit/cli/commands/backup/mistakes',
    name: 'a missing snapshot is verified',
    find: '!stored.has(id)',
    replace: 'false',
  },
  {
    ...OF_TRANSFER,
    name: 'a move discards a retained volume',
    find: 'one, hasMoved);',
    replace: 'one, true);',
  },
  {
    ...OF_TRANSFER,
    module: 'actors/scheduler/volumes/volume-waits.js',
    name: 'a moved volume wakes no pod',
    find: '[labels, terms]',
    replace: '[labels]',
  },
].map((one) => ({ ...one, name: `backup commands: ${one.name}` }));
