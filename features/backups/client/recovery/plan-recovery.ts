/** Decides which volumes of a restored cluster are restored too. Pure. */
import { isEphemeral } from '../../../../actors/controllers/storage/claim-note.js';
import { BACKUP_METHOD, type VolumeBackup } from '../../../../schemas/backups/volume-backup.js';
import { TRANSFER_CLAIMS_MAX, type TransferClaim } from '../../../../schemas/backups/volume-transfer.js';
import { directoryOfVolume, LAST_TRANSFER } from '../../../../schemas/kinds/storage/directory-volumes.js';
import type { VolumeDirectory } from '../../../../schemas/messages/node-link.js';
import {
  keyOf,
  keyOfObject,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from '../../../../schemas/meta/object.js';

type Stray = VolumeDirectory & { readonly node: string };

export interface RecoveryState {
  readonly volumes: readonly PersistentVolume[];
  readonly claims: readonly PersistentVolumeClaim[];
  readonly records: readonly VolumeBackup[];
  readonly targetId: string;
  /** As in the journal. */
  readonly backedUp: Readonly<Record<string, string>>;
  /** Whether the node has, or may still have, the volume's data. */
  mayHave(node: string, directory: VolumeDirectory): boolean;
  /** The directories that surviving nodes have, although the restored cluster does not expect them there. */
  readonly strays?: readonly Stray[];
}

export interface RecoveryPlan {
  readonly transfers: readonly PlannedTransfer[];
  /** The claims that only the user can bring back. */
  readonly down: readonly DownClaim[];
}

interface PlannedTransfer {
  readonly namespace: string;
  /** Where the backup has the volumes. */
  readonly node: string;
  readonly claims: readonly TransferClaim[];
}

export interface DownClaim {
  readonly key: string;
  readonly hasDump: boolean;
  /** Its last snapshot is of an earlier claim with the same name. */
  readonly isSuccessor?: true;
  /** A copy that may be newer than the backup. Only the user can decide to trust its node. */
  readonly stray?: Stray;
}

export const lastTransferOf = ({ metadata }: PersistentVolume): string => metadata.annotations?.[LAST_TRANSFER] ?? '';

export function planRecovery(state: RecoveryState): RecoveryPlan {
  const claims = new Map(state.claims.map((claim) => [claim.metadata.uid, claim]));
  const records = new Map(state.records.map((record) => [keyOfObject(record), record.status?.snapshots]));
  const transfers: { namespace: string; node: string; claims: TransferClaim[] }[] = [];
  const down: DownClaim[] = [];
  for (const volume of state.volumes) {
    const [directory, claim] = [directoryOfVolume(volume), claims.get(volume.spec.claimRef?.uid ?? '')];
    if (!directory || !claim || claim.metadata.deletionTimestamp || isEphemeral(claim)) continue;
    if (state.backedUp[volume.metadata.name] !== lastTransferOf(volume)) continue;
    if (directory.nodes.some((name) => state.mayHave(name, directory))) continue;
    const {
      namespace,
      claim: name,
      nodes: [node = ''],
    } = directory;
    const key = keyOf(namespace, name);
    const { method, claimUid = claim.metadata.uid } =
      records.get(key)?.findLast(({ targetId }) => targetId === state.targetId) ?? {};
    const empty = claim.metadata.annotations?.[BACKUP_METHOD] === 'Skip';
    const open = transfers.find(
      (one) => one.namespace === namespace && one.node === node && one.claims.length < TRANSFER_CLAIMS_MAX,
    );
    const entry = { name, ...(empty && { empty }) };
    const stray = state.strays?.find((one) => one.namespace === namespace && one.claim === name);
    if (stray && !empty) down.push({ key, hasDump: false, stray });
    else if (!empty && claimUid !== claim.metadata.uid) down.push({ key, hasDump: false, isSuccessor: true });
    else if (!empty && (method === undefined || method === 'Command'))
      down.push({ key, hasDump: method === 'Command' });
    else if (open) open.claims.push(entry);
    else transfers.push({ namespace, node, claims: [entry] });
  }
  return { transfers, down };
}
