/** Ends the BackupRun that made the restored snapshot, which the snapshot itself can only show as running. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { POLICY_PATH } from '../../cluster/stored-policy.js';
import type { Backup } from '../../../../schemas/backups/backup.js';
import type { VolumeBackup } from '../../../../schemas/backups/volume-backup.js';
import { keyOfObject } from '../../../../schemas/meta/object.js';
import { listItems } from '../cluster/list-items.js';
import { patchStatus } from '../cluster/policy-writes.js';
import { backupPath } from '../cluster/read-backups.js';
import type { RecoveryJournal } from './recovery-journal.js';

/** The run itself, and those that ran beside it, which may have written a claim's result after it. */
function findOverlappingRuns(run: Backup, runs: readonly Backup[]): ReadonlySet<string | undefined> {
  const startTime = run.status?.startTime ?? '';
  const overlapping = runs.filter(({ status }) => (status?.completionTime ?? startTime) >= startTime);
  return new Set([run, ...overlapping].map(({ metadata }) => metadata.uid));
}

/** Gives the run and the policy the result that the original reached. Idempotent until backups are resumed. */
export async function concludeSourceRun(
  client: ClusterClient,
  { tag, time }: Pick<RecoveryJournal, 'tag' | 'time'>,
): Promise<void> {
  const runs = await listItems<Backup>(client, backupPath('backupruns'));
  const run = runs.find(({ metadata }) => metadata.uid === tag);
  if (!run) return;
  const namespace = run.spec.allNamespaces ? undefined : run.metadata.namespace;
  const records = await listItems<VolumeBackup>(client, backupPath('volumebackups', namespace));
  const writers = findOverlappingRuns(run, runs);
  const failed = records.find(({ status }) => status?.result === 'Failed' && writers.has(status.backupUid));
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
