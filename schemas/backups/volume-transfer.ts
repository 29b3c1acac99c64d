/** The VolumeTransfer type: a request to restore claims, or to move them. Deleting it before `Switching` undoes it. */
import type { KubeObject } from '../meta/object.js';
import { BACKUP_GROUP, type Snapshot } from './backup-policy.js';
import type { ClaimDetails } from './volume-backup.js';

export const VOLUME_TRANSFER_TYPE = `volumetransfers.${BACKUP_GROUP}`;
/** Bounds the size of the status. */
export const TRANSFER_CLAIMS_MAX = 100;

export interface TransferClaim {
  /** A restore replaces the data of a bound claim, and creates a missing one. */
  readonly name: string;
  /** Restores a copy of this claim's snapshot. `name` must not exist. */
  readonly from?: string;
  /** Restores the snapshot whose ID begins with this, whatever `at` says. */
  readonly snapshot?: string | undefined;
  /** Restores an empty volume. */
  readonly empty?: boolean;
}

/** Immutable. */
export interface VolumeTransferSpec {
  readonly action: 'Restore' | 'Move';
  /** A move adds the claims that share a pod with these. */
  readonly claims: readonly TransferClaim[];
  /**
   * Where all the claims will be. A restore defaults to their node, or else to the only ready one. A claim's old node
   * must respond, unless its Node is deleted or has the taint `node.kubernetes.io/out-of-service`.
   */
  readonly node?: string;
  /** Restores the newest snapshots that are not after this time. */
  readonly at?: string;
  /** Fails if another node that has one of the volumes is not lost, or returns before `Switching`. */
  readonly onlyIfLost?: boolean;
  /** Moves although the pods write to host paths, which stay behind. */
  readonly leaveHostPaths?: boolean;
}

export interface TransferVolume {
  readonly claim: string;
  readonly volume: string;
  /** The node that has the data now. Absent for a new claim. */
  readonly oldNode?: string | undefined;
  readonly details: ClaimDetails;
  /** Absent for an empty volume, and until a move has made one. */
  readonly snapshot?: Pick<Snapshot, 'repository' | 'id' | 'time'> | undefined;
}

/**
 * The change to `Switching` is the commit point. Every earlier phase can change to `Undoing`, which ends as `Failed`.
 * `Switching` ends as `Failed` too if a claim was deleted meanwhile.
 */
export type TransferPhase = 'Copying' | 'Stopping' | 'Switching' | 'Complete' | 'Undoing' | 'Failed';

export interface VolumeTransferStatus {
  readonly phase?: TransferPhase;
  /** When the phase began, until the transfer has ended. */
  readonly phaseTime?: string;
  /** One line: the progress, the result or the cause of the failure. */
  readonly message?: string;
  readonly installation?: string;
  readonly node?: string;
  readonly volumes?: readonly TransferVolume[];
  readonly completionTime?: string;
}

export type VolumeTransfer = Pick<KubeObject, 'apiVersion' | 'kind' | 'metadata'> & {
  readonly spec: VolumeTransferSpec;
  readonly status?: VolumeTransferStatus;
};
