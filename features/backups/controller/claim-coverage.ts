/** Decides which claims a backup covers, how, and which of them are copied together. Pure. */
import { isEphemeral } from '../../../actors/controllers/storage/claim-note.js';
import { isHostPathRecord } from '../../../schemas/backups/host-paths.js';
import { BACKUP_METHOD, type BackupMethod, backupMethods } from '../../../schemas/backups/volume-backup.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import {
  keyOfObject,
  type ObjectKey,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from '../../../schemas/meta/object.js';
import { repositoryOf, siteLimitOf } from './backup-target.js';
import { type BackupViews, hostPathKeysOf, itemsOf, locate, podsOf, withSiblings } from './backup-views.js';

/** A claim with its volume, or a host path. */
export interface CoveredData {
  /** The key of its VolumeBackup. */
  readonly key: ObjectKey;
  readonly claimUid: string;
  readonly method: BackupMethod;
  readonly repository: string;
  readonly node: string;
  readonly volume?: PersistentVolume;
  readonly hostPath?: string;
  readonly replacesDump?: boolean;
}

export interface Omission {
  readonly result: 'Failed' | 'Skipped' | 'NotCovered';
  readonly message: string;
  /** Absent for a host path that is on no node, or on several. */
  readonly claimUid?: string;
}

export function coverageOf(views: BackupViews, claim: PersistentVolumeClaim): CoveredData | Omission {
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
  const covered = { ...found, key, claimUid: claim.metadata.uid, method, repository };
  // The last dump may lack what the pod wrote before it stopped. `Pause` notices a pod that starts during the copy.
  const isIdle = method === 'Command' && podsOf(views, [key]).every(({ metadata }) => metadata.deletionTimestamp);
  return isIdle ? { ...covered, method: 'Pause', replacesDump: true } : covered;
}

/** Such a claim must not write to the VolumeBackup of a host path. */
export const hasReservedName = ({ metadata }: PersistentVolumeClaim): boolean => isHostPathRecord(metadata.name);

/** Groups one node's data. Only `Pause` promises one instant, so all other data succeeds or fails alone. */
export function groupClaims(views: BackupViews, all: readonly CoveredData[]): CoveredData[][] {
  const groupOf = ({ key, method }: CoveredData) =>
    method === 'Pause' ? `*${withSiblings(views, [key]).sort()[0]}` : key;
  let groups = [...Map.groupBy(all, groupOf).values()];
  const hostPaths = new Set(all.filter(({ hostPath }) => hostPath).map(({ key }) => key));
  for (const pod of hostPaths.size > 0 ? itemsOf(views.pods) : []) {
    const paths = hostPathKeysOf(pod).filter((key) => hostPaths.has(key));
    if (paths.length === 0) continue;
    const keys = [...paths, ...claimsOf(pod).map(({ key }) => key)];
    const joined = groups.filter((group) => group.some(({ key, method }) => method === 'Pause' && keys.includes(key)));
    if (joined.length > 1) groups = [...groups.filter((group) => !joined.includes(group)), joined.flat()];
  }
  return groups;
}
