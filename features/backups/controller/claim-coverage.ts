/** Decides which claims a backup covers, how, and which of them are copied together. Pure. */
import { isEphemeral } from '../../../actors/controllers/storage/claim-note.js';
import { BACKUP_METHOD, type BackupMethod, backupMethods } from '../../../schemas/backups/volume-backup.js';
import { keyOfObject, type ObjectKey, type PersistentVolumeClaim } from '../../../schemas/meta/object.js';
import { repositoryOf, siteLimitOf } from './backup-target.js';
import { type BackupViews, type LocalVolume, locate, withSiblings } from './backup-views.js';

export interface CoveredClaim extends LocalVolume {
  readonly key: ObjectKey;
  readonly claimUid: string;
  readonly method: BackupMethod;
  readonly repository: string;
}

interface Omission {
  readonly result: 'Failed' | 'Skipped' | 'NotCovered';
  readonly message: string;
}

export function coverageOf(views: BackupViews, claim: PersistentVolumeClaim): CoveredClaim | Omission {
  const key = keyOfObject(claim);
  const wanted = claim.metadata.annotations?.[BACKUP_METHOD] ?? 'Pause';
  if (wanted === 'Skip') return { result: 'Skipped', message: 'its method is Skip' };
  if (isEphemeral(claim)) return { result: 'Skipped', message: 'it is ephemeral' };
  const found = locate(views, key);
  if (typeof found === 'string') return { result: 'NotCovered', message: found };
  const site = siteLimitOf(views, found.node);
  if (site?.exclude) return { result: 'Skipped', message: `the site ${site.name} is excluded` };
  const method = backupMethods.find((one) => one === wanted);
  if (!method) return { result: 'Failed', message: `${BACKUP_METHOD} must be ${backupMethods.join(', ')} or Skip` };
  const repository = repositoryOf(key, found.volume.metadata.name, found.node);
  return { ...found, key, claimUid: claim.metadata.uid, method, repository };
}

/** Groups one node's claims. Only `Pause` promises one instant, so each other claim succeeds or fails alone. */
export function groupClaims(views: BackupViews, claims: readonly CoveredClaim[]): CoveredClaim[][] {
  const groupOf = ({ key, method }: CoveredClaim) =>
    method === 'Pause' ? `*${withSiblings(views, [key]).sort()[0]}` : key;
  return [...Map.groupBy(claims, groupOf).values()];
}
