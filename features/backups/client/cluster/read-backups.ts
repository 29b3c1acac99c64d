/** Reads each claim's backups from the API, as far as the user may. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { findObject } from '../../../../client/find-object.js';
import {
  BACKUP_API_VERSION,
  BACKUP_POLICY_TYPE,
  type BackupPolicy,
  POLICY_NAME,
} from '../../../../schemas/backups/backup-policy.js';
import { type ClaimBackup, summarizeBackup } from '../../../../schemas/backups/claim-backup.js';
import { isHostPathRecord } from '../../../../schemas/backups/host-paths.js';
import type { InventorySource } from '../../../../schemas/backups/inventory.js';
import type { VolumeBackup, VolumeBackupStatus } from '../../../../schemas/backups/volume-backup.js';
import { keyOfObject, type PersistentVolumeClaim, splitKey } from '../../../../schemas/meta/object.js';
import { ignoreCodes, listItems } from './list-items.js';
import { STORED_ONLY } from '../../../../schemas/custom/crd-bundles.js';

export interface ListedClaim extends ClaimBackup {
  readonly namespace: string;
  readonly claim: string;
}

export interface Backups {
  /** Null if backups are not enabled, and undefined if the user may not know. */
  readonly policy: BackupPolicy | null | undefined;
  /** Includes the deleted claims that have snapshots, and host paths under the names of their VolumeBackups. */
  readonly claims: readonly ListedClaim[];
  readonly objects: Pick<InventorySource, 'claims' | 'records'>;
}

export const scopeOf = (namespace: string | undefined): string =>
  namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;

export const backupPath = (plural: string, namespace?: string): string =>
  `/apis/${BACKUP_API_VERSION}${scopeOf(namespace)}/${plural}`;

/** Stands in for the claim of a host path's VolumeBackup. */
export const identityOfHostPath = (
  name: string,
  status: VolumeBackupStatus | undefined,
): { uid: string } | undefined => (isHostPathRecord(name) ? { uid: status?.claimUid ?? '' } : undefined);

export async function readBackups(client: ClusterClient, namespace?: string): Promise<Backups> {
  const existing = await listItems<PersistentVolumeClaim>(
    client,
    `/api/v1${scopeOf(namespace)}/persistentvolumeclaims`,
  );
  const find = <T>(path: string) => findObject<T>(client, path).then((found) => found ?? null, ignoreCodes(403));
  // Any request to the group would install its CRDs.
  const isUnused =
    (await find(`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${BACKUP_POLICY_TYPE}?${STORED_ONLY}`)) ===
    null;
  const policy = isUnused ? null : await find<BackupPolicy>(`${backupPath('backuppolicies')}/${POLICY_NAME}`);
  const stored = isUnused ? [] : await listItems<VolumeBackup>(client, backupPath('volumebackups', namespace));
  const claims = new Map(existing.map((claim) => [keyOfObject(claim), claim.metadata]));
  const records = new Map(stored.map((record) => [keyOfObject(record), record.status]));
  const listed = [...new Set([...claims.keys(), ...records.keys()])].sort().map((key) => ({
    namespace: splitKey(key).namespace!,
    claim: splitKey(key).name,
    ...summarizeBackup(
      claims.get(key) ?? identityOfHostPath(splitKey(key).name, records.get(key)),
      records.get(key),
      policy?.spec.targetId,
    ),
  }));
  return {
    policy,
    objects: { claims: existing, records: stored },
    claims: listed.filter(({ state, last }) => state !== 'Deleted' || last),
  };
}
