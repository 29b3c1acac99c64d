/** Release 0.2.0 recorded no claim's UID in a catalog, but the path of a repository depends on the claim's volume. */
import { repositoryOf } from '../../../../../features/backups/controller/backup-target.js';
import type { BackupViews } from '../../../../../features/backups/controller/backup-views.js';
import type { VolumeSnapshot } from '../../../../../schemas/backups/volume-backup.js';
import { keyOf } from '../../../../../schemas/meta/object.js';

/** Gives a snapshot without a UID that of the `added` one, if it is of the volume that this claim has now. */
export function identifyClaim({ claims }: BackupViews, one: VolumeSnapshot, added: VolumeSnapshot): VolumeSnapshot {
  if (one.claimUid !== undefined) return one;
  const [, namespace, name = ''] = added.repository.split('/');
  const key = keyOf(namespace, name);
  const volume = claims.get(key)?.spec.volumeName ?? '';
  return repositoryOf(key, volume, one.node) === one.repository ? { ...one, claimUid: added.claimUid } : one;
}
