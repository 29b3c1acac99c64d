/** The claims and Released volumes of the inventory. Pure. */
import { HUB_ONLY_ANNOTATION, isFederated } from '../federation/federated-namespace.js';
import { directoryOfVolume } from '../kinds/storage/directory-volumes.js';
import { keyOfObject, type KubeObject, type PersistentVolume } from '../meta/object.js';
import { messageInAdvice } from '../text/advice-text.js';
import { type ClaimBackup, summarizeBackup } from './claim-backup.js';
import { isHostPathRecord } from './host-paths.js';
import type { Coverage, InventoryItem, InventorySource } from './inventory.js';
import { BACKUP_ACCEPT_GAP, BACKUP_METHOD, type VolumeBackupStatus, type VolumeSnapshot } from './volume-backup.js';
import { acceptsGap } from './workload-needs.js';

export const NOT_ENABLED: Coverage = {
  state: 'Uncovered',
  message: 'backups are not enabled',
  fix: 'see `troupe backup enable --help`',
};

const IN_MEMBERS = 'its data is in the member clusters';

/** Why backups cannot read a volume that is not built in. */
export function describeForeignVolume({ spec: { csi, nfs } }: PersistentVolume): string {
  const source = csi ? `of the CSI driver ${csi.driver}` : nfs ? 'on NFS' : 'statically provisioned';
  return `its volume is not built in, but ${source}`;
}

/** Translates the result of the last backup. `acceptance` says how to accept the gap. */
export function coverageFrom(backup: ClaimBackup, namespace: string, acceptance: string): Coverage {
  const { state, last } = backup;
  const message = backup.message && messageInAdvice(backup.message);
  const backUp = `run \`troupe backup now -n ${namespace}\``;
  if (state === 'BackedUp') return { state: 'Covered', last };
  if (state === 'Skipped') return { state: 'Accepted', message, last };
  if (state === 'Failed') return { state, message, last, fix: `fix the cause, and ${backUp}` };
  if (state === 'NotCovered') return { state: 'Uncovered', message, last, fix: acceptance };
  return { state: 'Pending', message, last, fix: backUp };
}

/** A federated claim never gets a volume at the hub. The method Skip would also end its backups in the members. */
function coverageOfUnbound(claim: KubeObject['metadata'], namespaces: readonly KubeObject[]): Coverage {
  const namespace = namespaces.find(({ metadata }) => metadata.name === claim.namespace);
  if (!namespace || !isFederated(namespace.metadata) || claim.annotations?.[HUB_ONLY_ANNOTATION] === 'true')
    return { state: 'Empty', message: 'it has no volume yet' };
  if (acceptsGap(namespace, { name: claim.name, mountPaths: [] })) return { state: 'Accepted', message: IN_MEMBERS };
  const fix = `enable backups in each member, and accept the gap with \`kubectl annotate namespace ${namespace.metadata.name} '${BACKUP_ACCEPT_GAP}=*'\``;
  return { state: 'Uncovered', message: IN_MEMBERS, fix };
}

function coverageOfClaim(
  { policy, namespaces }: InventorySource,
  { metadata, spec }: KubeObject,
  volume: PersistentVolume | undefined,
  status: VolumeBackupStatus | undefined,
): Coverage {
  const { namespace = '', name, annotations } = metadata;
  const backup = summarizeBackup(metadata, status, policy?.spec.targetId);
  const { last } = backup;
  if (annotations?.[BACKUP_METHOD] === 'Skip') return { state: 'Accepted', message: 'its method is Skip', last };
  if (policy === null) return { ...NOT_ENABLED, last };
  if (isHostPathRecord(name))
    return {
      state: 'Uncovered',
      message: 'its name is reserved for a host path',
      fix: 'use a claim with another name',
    };
  if (!spec.volumeName) return coverageOfUnbound(metadata, namespaces);
  const acceptance = `back it up by other means, and accept the gap with \`kubectl annotate pvc ${name} -n ${namespace} ${BACKUP_METHOD}=Skip\``;
  if (volume && !directoryOfVolume(volume) && backup.state !== 'Skipped')
    return { state: 'Uncovered', message: describeForeignVolume(volume), fix: acceptance };
  const isOutdated = backup.message === 'its method is Skip' || (volume && backup.state === 'NotCovered');
  const pending: ClaimBackup = { ...backup, state: 'NoBackup', message: 'the last backup did not include it' };
  return coverageFrom(isOutdated ? pending : backup, namespace, acceptance);
}

export function claimItems(source: InventorySource): InventoryItem[] {
  const records = new Map(source.records.map((record) => [keyOfObject(record), record.status]));
  const volumes = new Map(source.volumes.map((one) => [one['spec'].claimRef?.uid, one as PersistentVolume]));
  return source.claims.map((claim) => {
    const { namespace = '', name, uid } = claim.metadata;
    return {
      kind: 'Claim',
      namespace,
      name,
      description: `the claim ${name}`,
      objects: [`PersistentVolumeClaim/${name}`],
      record: name,
      ...coverageOfClaim(source, claim, volumes.get(uid), records.get(keyOfObject(claim))),
    };
  });
}

export interface DeletedClaim {
  readonly namespace: string;
  readonly name: string;
  readonly last: VolumeSnapshot;
}

/** The claims that no longer exist, but have a snapshot that can be restored. */
export function findDeletedClaims(source: Pick<InventorySource, 'claims' | 'records' | 'policy'>): DeletedClaim[] {
  const existing = new Set(source.claims.map(keyOfObject));
  return source.records.flatMap((record) => {
    const { namespace = '', name } = record.metadata;
    if (existing.has(keyOfObject(record)) || isHostPathRecord(name)) return [];
    const { last } = summarizeBackup(undefined, record.status, source.policy?.spec.targetId);
    return last ? [{ namespace, name, last }] : [];
  });
}

/** The volumes that keep the data of a deleted claim. One whose policy is Delete is about to go. */
export function releasedItems({ volumes }: InventorySource): InventoryItem[] {
  return volumes
    .filter(({ spec, status }) => status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy !== 'Delete')
    .map((volume) => {
      const { name } = volume.metadata;
      const { namespace = '', name: claim } = volume['spec'].claimRef ?? {};
      const fix = `bind it to a claim, delete it, or accept the gap with \`kubectl annotate pv ${name} '${BACKUP_ACCEPT_GAP}=*'\``;
      const coverage: Coverage = acceptsGap(volume, { name, mountPaths: [] })
        ? { state: 'Accepted', message: 'the gap is accepted' }
        : { state: 'Uncovered', message: 'backups include only volumes that have a claim', fix };
      const description = `the retained data of the deleted claim ${claim}`;
      return {
        kind: 'ReleasedVolume',
        namespace,
        name,
        description,
        objects: [`PersistentVolume/${name}`],
        ...coverage,
      };
    });
}
