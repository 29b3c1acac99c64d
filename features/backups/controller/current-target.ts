/** Tells each VolumeBackup when the target has changed. A namespace's users cannot read the policy to find that out. */
import { unlessGone } from '../../../actors/controllers/write-errors.js';
import { done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { POLICY_NAME } from '../../../schemas/backups/backup-policy.js';
import { knownTargetIdOf } from '../../../schemas/backups/claim-backup.js';
import { VOLUME_BACKUP_TYPE, type VolumeBackup } from '../../../schemas/backups/volume-backup.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import type { BackupWork } from './backup-views.js';

export async function recordCurrentTarget({ views, client }: BackupWork, key: ObjectKey): Promise<Outcome> {
  const record = views.records.get(key);
  const currentTargetId = views.policies.get(POLICY_NAME)?.spec.targetId;
  const known = knownTargetIdOf(record?.status);
  if (!record || currentTargetId === undefined || known === undefined || known === currentTargetId) return done;
  await unlessGone(
    client.updateStatus<VolumeBackup>(VOLUME_BACKUP_TYPE, key, record.metadata.uid, ({ status }) => ({
      ...status,
      currentTargetId,
    })),
  );
  return done;
}
