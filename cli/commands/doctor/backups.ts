/** Reports data without a backup where that is no problem: backups are off or suspended, or the next one will have it. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { ignoring } from '../../../client/server-error.js';
import { isAtRisk, labelOf } from '../../../schemas/backups/inventory.js';
import { type Finding, summarizeNames, warn } from '../../../schemas/findings/finding.js';
import { commandLine } from '../../../server/process/command-line.js';
import { type Backups, readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import { readInventory } from '../../../features/backups/client/cluster/read-inventory.js';

export async function backupFindings(client: ClusterClient): Promise<Finding[]> {
  const backups = await readBackups(client).catch(ignoring(403, 404));
  if (!backups) return [];
  const isSuspended = backups.policy?.spec.suspend && !backups.policy.status?.takenOver;
  const resume = `unless this is a drill, run \`${commandLine('backup', ['resume'])}\``;
  return [...(isSuspended ? [warn('backups', 'suspended', resume)] : []), ...(await findMissingData(client, backups))];
}

async function findMissingData(client: ClusterClient, backups: Backups): Promise<Finding[]> {
  const isEnabled = backups.policy !== null;
  const atRisk = (await readInventory(client, backups)).filter(isAtRisk);
  const missing = isEnabled ? atRisk.filter(({ state }) => state === 'Pending') : atRisk;
  if (missing.length === 0) return [];
  const subject = missing.every(({ kind }) => kind === 'Claim') ? 'these claims are' : 'this data is';
  const command = commandLine('backup', isEnabled ? ['list'] : ['enable', '--help']);
  return [warn('backups', `${subject} not backed up: ${summarizeNames(missing.map(labelOf))}`, `see \`${command}\``)];
}
