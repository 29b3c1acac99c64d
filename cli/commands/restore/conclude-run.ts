/** Ends the BackupRun that made the restored snapshot, which the snapshot itself can only show as running. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { POLICY_PATH } from '../../../features/backups/cluster/stored-policy.js';
import type { Backup } from '../../../schemas/backups/backup.js';
import type { VolumeBackup } from '../../../schemas/backups/volume-backup.js';
import { keyOfObject } from '../../../schemas/meta/object.js';
import { listItems } from '../backup/list-items.js';
import { patchStatus } from '../backup/policy-writes.js';
import { backupPath } from '../backup/read-backups.js';
import type { RecoveryJournal } from './recovery-journal.js';

/** Gives the run and the policy the result that the original reached. Idempotent until backups are resumed. */
export async function concludeSourceRun(
  client: ClusterClient,
  { tag, time }: Pick<RecoveryJournal, 'tag' | 'time'>,
): Promise<void> {
  const run = (await listItems<Backup>(client, backupPath('backupruns'))).find(({ metadata }) => metadata.uid === tag);
  if (!run) return;
  const records = await listItems<VolumeBackup>(client, backupPath('volumebackups'));
  const failed = records.find(({ status }) => status?.result === 'Failed' && status.backupUid === tag);
  const failure = failed && `failed to back up ${keyOfObject(failed)}: ${failed.status?.message}`;
  await patchStatus(client, `${backupPath('backupruns', run.metadata.namespace)}/${run.metadata.name}`, {
    phase: failure ? 'Failed' : 'Complete',
    message: failure ?? 'The cluster was restored from this backup',
    completionTime: time,
  });
  if (!run.spec.allNamespaces) return;
  const result = failure
    ? { failure: { time, message: failure } }
    : { failure: null, lastSuccessTime: run.status?.startTime };
  await patchStatus(client, POLICY_PATH, result);
}
