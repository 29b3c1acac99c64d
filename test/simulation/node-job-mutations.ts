/** Mutations of the rules by which a node runs backup jobs and transfers. */
const inModule = (module: string, test: string) => (name: string, find: string, replace: string) => ({
  name: `node jobs: ${name}`,
  module: `${module}.js`,
  test: `unit/features/${test}`,
  find,
  replace,
});

const TRANSFERS = 'backups/node/transfer-steps';
const steps = inModule(`features/${TRANSFERS}`, TRANSFERS);
const directories = inModule('node-agent/volumes/volume-directories', TRANSFERS);
const mounts = inModule('node-agent/volumes/stored-volumes', TRANSFERS);
const table = inModule('features/backups/node/job-table', 'backups/node/job-table');
const known = inModule('runtime/services/known-volumes', 'problems/finder/restore-findings');

export const nodeJobMutations = [
  steps('a partial download is installed', 'await this.#save(record);', ''),
  steps('a volume in use is replaced', '.length > 0', '.length < 0'),
  steps('a late download follows the install', 'earlier?.installedAs ||', ''),
  steps('a step runs after the end', 'this.#ended().includes(keyOf(step))', 'false'),
  steps("a transfer takes another's hold", '=== transfer', '!== undefined'),
  steps('replaced data misses the trash', "await this.#trash(replaced, step, 'Restored');", ';'),
  steps("a returned worker's copy enters the trash", 'keepsReplaced: isArriving', 'keepsReplaced: false'),
  directories('a held volume is mounted', 'assertNotHeld(this.root, volume);', ''),
  directories('a hold misses a set-up', 'this.#setUps.add(entry);', ''),
  mounts("another data directory's volume is mounted", 'this.directories.relocate(local.path)', 'local.path'),
  mounts('a lost node mounts its old copy', '!builtIn.nodes', 'false && !builtIn.nodes'),
  table('two jobs work on one volume', 'earlier.map(', '[].map('),
  table("a transfer's end cancels a backup", 'other.owner !== owner', 'false'),
  {
    name: 'node jobs: a volume that did not move goes to the trash',
    module: 'features/backups/controller/transfer-phases.js',
    test: 'simulation/backup-stories',
    find: 'this.#end(one.oldNode, one, hasMoved)',
    replace: 'this.#end(one.oldNode, one, true)',
  },
  known("a lost node's copy is not reported", '.includes(node)', '.length'),
];
