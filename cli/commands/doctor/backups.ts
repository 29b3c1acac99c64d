/** Reports the settings under which data gets no backups. They may be intended, so they are not problems. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { ignoring } from '../../../client/server-error.js';
import { isAtRisk, labelOf } from '../../../schemas/backups/inventory.js';
import { type Finding, summarizeNames, warn } from '../../../schemas/findings/finding.js';
import { commandLine } from '../../../server/process/command-line.js';
import { type Backups, readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import { readInventory } from '../../../features/backups/client/cluster/read-inventory.js';

export async function backupFindings(client: ClusterClient): Promise<Finding[]> {
  const backups = await readBackups(client).catch(ignoring(403, 404));
  if (backups?.policy === null) return findUnprotectedData(client, backups);
  if (!backups?.policy?.spec.suspend || backups.policy.status?.takenOver) return [];
  return [warn('backups', 'suspended', `unless this is a drill, run \`${commandLine('backup', ['resume'])}\``)];
}

async function findUnprotectedData(client: ClusterClient, backups: Backups): Promise<Finding[]> {
  const missing = (await readInventory(client, backups)).filter(isAtRisk);
  if (missing.length === 0) return [];
  const subject = missing.every(({ kind }) => kind === 'Claim') ? 'these claims are' : 'this data is';
  const command = commandLine('backup', ['enable', '--help']);
  return [warn('backups', `${subject} not backed up: ${summarizeNames(missing.map(labelOf))}`, `see \`${command}\``)];
}
