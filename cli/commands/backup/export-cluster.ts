/** Writes the files of a cluster snapshot for the node agent, which uploads them. */
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { hasInstallation, type LocalCluster, statePath } from '../../../features/backups/cluster/local-cluster.js';
import { POLICY_PATH, withOwnClient } from '../../../features/backups/cluster/stored-policy.js';
import { LAYOUT } from '../../../features/backups/target/snapshot-index.js';
import { scanDirectory } from '../../../features/manifests/scan-directory.js';
import { backup } from '../../../fleet/backup/backup.js';
import { fillMemoryDirectory } from '../../../fleet/backup/memory-directory.js';
import type { BackupPolicy } from '../../../schemas/backups/backup-policy.js';
import { features } from '../../../server/features.js';
import { MANIFESTS_DIRECTORY } from '../../../server/process/machine-directories.js';
import { stdout } from '../../../server/process/terminal.js';
import { exportNamespaces } from '../../../features/backups/client/cluster/export-namespaces.js';
import { type OwnClusterOptions, requireOwnCluster } from '../../cluster/own-cluster.js';
import { copyCluster } from '../../store-copy/copy-cluster.js';

/** Prints the directory, and removes it when the input closes. */
export async function exportCluster(options: OwnClusterOptions): Promise<void> {
  const cluster = requireOwnCluster(options);
  process.umask(0o077);
  rmSync(statePath(cluster, 'scratch'), { recursive: true, force: true }); // Release 0.3.0 left it after a power cut.
  process.stdin.resume().once('end', () => process.exit(0));
  try {
    const parent = await fillMemoryDirectory(await readLastSize(cluster), (memory) => writeFiles(cluster, memory));
    stdout.line(path.join(parent, LAYOUT.root));
  } catch (error) {
    process.stdin.destroy();
    throw error;
  }
}

/** 0 before the first backup. */
async function readLastSize(cluster: LocalCluster): Promise<number> {
  if (!cluster.fleet && !hasInstallation(cluster)) return 0; // The request would install the policy's type.
  const policy = await withOwnClient(cluster, (client) => client.find<BackupPolicy>(POLICY_PATH));
  return policy?.status?.snapshots?.at(-1)?.bytes ?? 0;
}

async function writeFiles(cluster: LocalCluster, parent: string): Promise<void> {
  const directory = path.join(parent, LAYOUT.root);
  mkdirSync(path.join(directory, LAYOUT.namespaces), { recursive: true });
  await backup(path.join(directory, LAYOUT.backup), copyCluster(cluster), () => {});
  await copyManifests(path.join(cluster.data, MANIFESTS_DIRECTORY), path.join(directory, MANIFESTS_DIRECTORY));
  const index = await withOwnClient(cluster, (client) => exportNamespaces(client, directory, features));
  writeFileSync(path.join(directory, LAYOUT.index), JSON.stringify(index));
}

/** Copies the files that are applied, and follows links, whose targets a new machine lacks. */
async function copyManifests(from: string, to: string): Promise<void> {
  for (const { name, kind, error } of await scanDirectory(from)) {
    if (kind === 'other' || error !== undefined) continue;
    mkdirSync(path.dirname(path.join(to, name)), { recursive: true });
    copyFileSync(path.join(from, name), path.join(to, name));
  }
}
