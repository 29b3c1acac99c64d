/** Reports backups that have stopped, and what workloads need and no backup has. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import type { BackupPolicy } from '../../../schemas/backups/backup-policy.js';
import { isAtRisk, labelOf } from '../../../schemas/backups/inventory.js';
import { bad, type Finding, summarizeNames, warn } from '../../../schemas/findings/finding.js';
import { commandLine } from '../../../server/process/command-line.js';
import { ignoreCodes } from '../../../features/backups/client/cluster/list-items.js';
import { type Backups, readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import { readInventory } from '../../../features/backups/client/cluster/read-inventory.js';

export async function backupFindings(client: ClusterClient): Promise<Finding[]> {
  const backups = await readBackups(client).catch(ignoreCodes(403, 404));
  if (!backups) return [];
  const stopped = backups.policy ? findStoppedBackups(backups.policy) : [];
  return [...stopped, ...(await findMissingData(client, backups))];
}

/** Each item can be covered by an earlier backup, although no further one will be made. Pure. */
export function findStoppedBackups({ spec, status: { takenOver, failure } = {} }: BackupPolicy): Finding[] {
  if (takenOver) return [bad('backups', `stopped, because ${takenOver.message}`, `see \`${commandLine('problems')}\``)];
  if (spec.suspend)
    return [warn('backups', 'suspended', `unless this is a drill, run \`${commandLine('backup', ['resume'])}\``)];
  const retry = `fix the cause, and run \`${commandLine('backup', ['now'])}\``;
  return failure ? [warn('backups', `the last one failed: ${failure.message}`, retry)] : [];
}

async function findMissingData(client: ClusterClient, backups: Backups): Promise<Finding[]> {
  const missing = (await readInventory(client, backups)).filter(isAtRisk);
  if (missing.length === 0) return [];
  const subject = missing.every(({ kind }) => kind === 'Claim') ? 'these claims are' : 'this data is';
  const command = commandLine('backup', backups.policy === null ? ['enable', '--help'] : ['list']);
  return [warn('backups', `${subject} not backed up: ${summarizeNames(missing.map(labelOf))}`, `see \`${command}\``)];
}
