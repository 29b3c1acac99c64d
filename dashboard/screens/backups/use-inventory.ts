/** Feeds the inventory with the lists that the user may read. */
import { useMemo } from 'react';
import { BACKUP_GROUP, type BackupPolicy, POLICY_NAME } from '../../../schemas/backups/backup-policy.js';
import { type DeletedClaim, findDeletedClaims } from '../../../schemas/backups/claim-items.js';
import { type InventoryItem, takeInventory, WORKLOAD_TYPES } from '../../../schemas/backups/inventory.js';
import type { VolumeBackup } from '../../../schemas/backups/volume-backup.js';
import type { ApiError } from '../../api/api-error.js';
import type { Live } from '../../data/live.js';
import { type Resource, resources } from '../../data/resource.js';
import { useBundledList } from '../../data/use-bundled-list.js';
import { useList } from '../../data/use-list.js';
import type { ObjectList } from '../../data/watched-list.js';

export interface Inventory {
  /** Undefined while loading, and after an error. */
  readonly items: readonly InventoryItem[] | undefined;
  readonly deletedClaims: readonly DeletedClaim[];
  readonly error: ApiError | undefined;
  /** Null if backups are not enabled, and undefined if the user may not know. */
  readonly policy: BackupPolicy | null | undefined;
  /** The types that could not be read in full, so that items may be missing. */
  readonly incomplete: readonly string[];
}

/** For each type and namespace. It bounds the tab's memory. */
const LIMIT = 2_000;
const POLICIES: Resource = { group: BACKUP_GROUP, version: 'v1', plural: 'backuppolicies' };
const RECORDS: Resource = { group: BACKUP_GROUP, version: 'v1', plural: 'volumebackups' };
const VOLUMES: Resource = { group: '', version: 'v1', plural: 'persistentvolumes' };
const WORKLOADS = WORKLOAD_TYPES.map(({ type }): Resource => {
  const [plural = '', group = ''] = type.split('.');
  return { group, version: 'v1', plural };
});

const itemsOf = <T>({ data }: Live<ObjectList<T>>): readonly T[] => data?.items ?? [];
const isForbidden = ({ error }: Live<unknown>): boolean => error?.code === 403;

export function useInventory(selected: readonly string[]): Inventory {
  const options = { namespaces: selected, limit: LIMIT };
  const policies = useBundledList<BackupPolicy>(POLICIES, {});
  const records = useBundledList<VolumeBackup>(RECORDS, options);
  const claims = useList(resources.claims, options);
  const volumes = useList(VOLUMES, { limit: LIMIT });
  const namespaces = useList(resources.namespaces, { limit: LIMIT, metadataOnly: true });
  const workloads = WORKLOADS.map((resource) => useList(resource, options));
  const lists: readonly Live<ObjectList<unknown>>[] = [policies, records, claims, volumes, namespaces, ...workloads];
  // Without the claims or their records, everything would look as if it had no backup.
  const error = claims.error ?? records.error ?? lists.find((list) => list.error && !isForbidden(list))?.error;
  const isReady = !error && lists.every(({ isLoading }) => !isLoading);
  const policy = policies.data && (itemsOf(policies).find(({ metadata }) => metadata.name === POLICY_NAME) ?? null);
  const items = useMemo(() => {
    if (!isReady) return undefined;
    return takeInventory({
      policy,
      claims: itemsOf(claims),
      records: itemsOf(records),
      volumes: itemsOf(volumes),
      namespaces: itemsOf(namespaces),
      workloads: workloads.flatMap(itemsOf),
    }).filter(({ namespace }) => selected.length === 0 || selected.includes(namespace));
  }, [isReady, selected, ...lists.map(({ data }) => data)]);
  const named = [[resources.claims, claims] as const, [RECORDS, records] as const, [VOLUMES, volumes] as const];
  const incomplete = [
    ...named.filter(([, list]) => list.data?.isTruncated).map(([resource]) => resource),
    ...WORKLOADS.filter((_, index) => workloads[index]!.data?.isTruncated !== false),
  ];
  // In a truncated list, a claim that exists would look deleted.
  const hasAllClaims = isReady && claims.data?.isTruncated === false;
  const deletedClaims = hasAllClaims
    ? findDeletedClaims({ policy, claims: itemsOf(claims), records: itemsOf(records) })
    : [];
  return { items, deletedClaims, error, policy, incomplete: isReady ? incomplete.map(({ plural }) => plural) : [] };
}
