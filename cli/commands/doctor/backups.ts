/** Reports what workloads need and no backup has. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { isAtRisk, labelOf } from '../../../schemas/backups/inventory.js';
import { type Finding, summarizeNames, warn } from '../../../schemas/findings/finding.js';
import { commandLine } from '../../../server/process/command-line.js';
import { ignoreCodes } from '../backup/list-items.js';
import { readBackups } from '../backup/read-backups.js';
import { readInventory } from '../backup/read-inventory.js';

export async function backupFindings(client: ClusterClient): Promise<Finding[]> {
  const backups = await readBackups(client).catch(ignoreCodes(403, 404));
  const missing = backups ? (await readInventory(client, backups)).filter(isAtRisk) : [];
  if (missing.length === 0) return [];
  const subject = missing.every(({ kind }) => kind === 'Claim') ? 'these claims are' : 'this data is';
  const command = commandLine('backup', backups?.policy === null ? ['enable', '--help'] : ['list']);
  return [warn('backups', `${subject} not backed up: ${summarizeNames(missing.map(labelOf))}`, `see \`${command}\``)];
}
