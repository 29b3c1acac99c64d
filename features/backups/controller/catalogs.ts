/** Writes the catalogs of snapshots, and removes what has expired from the target. */
import { isNamespaceTerminating, unlessGone } from '../../../actors/controllers/write-errors.js';
import {
  BACKUP_API_VERSION,
  BACKUP_POLICY_TYPE,
  type BackupPolicy,
  type BackupPolicyStatus,
  POLICY_NAME,
  type SnapshotTag,
} from '../../../schemas/backups/backup-policy.js';
import { hasEnded } from '../../../schemas/backups/backup.js';
import {
  VOLUME_BACKUP_TYPE,
  type VolumeBackup,
  type VolumeBackupStatus,
} from '../../../schemas/backups/volume-backup.js';
import { StatusError } from '../../../schemas/errors.js';
import { keyOfObject, type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import { BackupError } from './backup-error.js';
import { policyOf, repositoriesOf } from './backup-target.js';
import { type BackupWork, isInUse, itemsOf } from './backup-views.js';
import { isSameTag } from './retention.js';

/** Turns a refusal by admission into a BackupError, because a retry would be refused too. */
export function throwRefusal(error: unknown): never {
  throw error instanceof StatusError && [400, 403, 422].includes(error.code) ? new BackupError(error.message) : error;
}

/** Merges the result of `change` into the claim's VolumeBackup, which it creates if needed. Throws BackupError. */
export async function updateRecord(
  { client }: BackupWork,
  key: ObjectKey,
  change: (status: VolumeBackupStatus) => VolumeBackupStatus,
): Promise<void> {
  const draft = { apiVersion: BACKUP_API_VERSION, kind: 'VolumeBackup', metadata: splitKey(key) };
  try {
    const { object } =
      (await client.read(VOLUME_BACKUP_TYPE, key)) ?? (await client.create(VOLUME_BACKUP_TYPE, draft)).stored;
    await client.updateStatus<VolumeBackup>(VOLUME_BACKUP_TYPE, key, object.metadata.uid, ({ status = {} }) => ({
      ...status,
      ...change(status),
    }));
  } catch (error) {
    if (!isNamespaceTerminating(error)) throwRefusal(error);
  }
}

/** Merges the result of `change` into the policy's status, if there is a policy. */
export async function updatePolicy(
  { views, client }: BackupWork,
  change: (status: BackupPolicyStatus, policy: BackupPolicy) => BackupPolicyStatus,
): Promise<void> {
  const uid = views.policies.get(POLICY_NAME)?.metadata.uid;
  if (uid)
    await client.updateStatus<BackupPolicy>(BACKUP_POLICY_TYPE, POLICY_NAME, uid, (policy) => ({
      ...policy.status,
      ...change(policy.status ?? {}, policy),
    }));
}

export type Forget = (snapshots: readonly SnapshotTag[]) => Promise<unknown>;

const without = (all: readonly SnapshotTag[] = [], removed: readonly SnapshotTag[]): SnapshotTag[] =>
  all.filter((one) => !removed.some((other) => isSameTag(one, other)));

export async function pruneCluster(work: BackupWork, forget: Forget): Promise<void> {
  const { spec, status } = policyOf(work.views);
  const tags = status?.expired?.filter(({ targetId }) => targetId === spec.targetId) ?? [];
  if (tags.length === 0) return;
  await forget(tags);
  await updatePolicy(work, ({ expired }) => ({ expired: without(expired, tags) }));
}

/** Deletes a record that has neither a claim nor snapshots. */
export async function deleteUnusedRecord({ views, client }: BackupWork, record: VolumeBackup): Promise<void> {
  const key = keyOfObject(record);
  const { snapshots = [], expired = [], result } = record.status ?? {};
  if (!result || snapshots.length + expired.length > 0 || isInUse(views, key)) return;
  const { uid, resourceVersion } = record.metadata;
  await unlessGone(client.delete(VOLUME_BACKUP_TYPE, key, { preconditions: { uid, resourceVersion } }));
}

export async function pruneClaim(work: BackupWork, record: VolumeBackup, forget: Forget): Promise<void> {
  const { views } = work;
  const key = keyOfObject(record);
  const { expired = [] } = record.status ?? {};
  const active = itemsOf(views.transfers).flatMap((one) => (hasEnded(one) ? [] : (one.status?.volumes ?? [])));
  const tags = expired.filter(
    ({ targetId, repository }) =>
      targetId === policyOf(views).spec.targetId && !active.some(({ snapshot }) => snapshot?.repository === repository),
  );
  // The copy of a namespace lists snapshots that belong to the original.
  const own = tags.filter(({ repository }) => repository.startsWith(repositoriesOf(key)));
  if (own.length > 0) await forget(own);
  await updateRecord(work, key, (status) => ({ expired: without(status.expired, tags) }));
}
