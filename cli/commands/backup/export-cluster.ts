/** Writes the files of a cluster snapshot for the node agent, which uploads them. */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { statePath } from '../../../features/backups/cluster/local-cluster.js';
import { withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { LAYOUT } from '../../../features/backups/target/snapshot-index.js';
import { scanDirectory } from '../../../features/manifests/scan-directory.js';
import { backup } from '../../../fleet/backup/backup.js';
import { createPrivateDirectory } from '../../../fleet/backup/private-directory.js';
import { ensureDirectory } from '../../../runtime/process/make-directory.js';
import { features } from '../../../server/features.js';
import { MANIFESTS_DIRECTORY } from '../../../server/process/machine-directories.js';
import { stdout } from '../../../server/process/terminal.js';
import { exportNamespaces } from '../../../features/backups/client/cluster/export-namespaces.js';
import { type OwnClusterOptions, requireOwnCluster } from '../../cluster/own-cluster.js';
import { copyCluster } from './save-file.js';

/** Prints the directory, and removes it when the input closes. */
export async function exportCluster(options: OwnClusterOptions): Promise<void> {
  const cluster = requireOwnCluster(options);
  const scratch = statePath(cluster, 'scratch');
  process.umask(0o077);
  rmSync(scratch, { recursive: true, force: true }); // After a power cut.
  ensureDirectory(scratch, 0o700);
  const directory = path.join(createPrivateDirectory(path.join(scratch, 'export')), LAYOUT.root);
  process.stdin.resume().once('end', () => process.exit(0));
  try {
    mkdirSync(path.join(directory, LAYOUT.namespaces), { recursive: true });
    await backup(path.join(directory, LAYOUT.backup), copyCluster(cluster), () => {});
    await copyManifests(path.join(cluster.data, MANIFESTS_DIRECTORY), path.join(directory, MANIFESTS_DIRECTORY));
    const index = await withOwnClient(cluster, (client) => exportNamespaces(client, directory, features));
    writeFileSync(path.join(directory, LAYOUT.index), JSON.stringify(index));
  } catch (error) {
    process.stdin.destroy();
    throw error;
  }
  stdout.line(directory);
}

/** Copies the files that are applied, and follows links, whose targets a new machine lacks. */
async function copyManifests(from: string, to: string): Promise<void> {
  for (const { name, kind, error } of await scanDirectory(from)) {
    if (kind === 'other' || error !== undefined) continue;
    mkdirSync(path.dirname(path.join(to, name)), { recursive: true });
    copyFileSync(path.join(from, name), path.join(to, name));
  }
}
