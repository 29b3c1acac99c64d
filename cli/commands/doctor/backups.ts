/** Reports the claims that have no backup. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { type Finding, summarizeNames, warn } from '../../../schemas/findings/finding.js';
import { commandLine } from '../../../server/process/command-line.js';
import { ignoreCodes } from '../backup/list-items.js';
import { readBackups } from '../backup/read-backups.js';

export async function backupFindings(client: ClusterClient): Promise<Finding[]> {
  const { policy, claims = [] } = (await readBackups(client).catch(ignoreCodes(403, 404))) ?? {};
  const missing = claims.filter(({ state }) =>
    state === 'BackedUp' ? policy === null : state !== 'Skipped' && state !== 'Deleted',
  );
  if (missing.length === 0) return [];
  const names = summarizeNames(missing.map(({ namespace, claim }) => `${namespace}/${claim}`));
  const command = commandLine('backup', policy === null ? ['enable', '--help'] : ['list']);
  return [warn('backups', `these claims are not backed up: ${names}`, `see \`${command}\``)];
}
