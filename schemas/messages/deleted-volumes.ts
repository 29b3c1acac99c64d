/**
 * Deleted volumes of the built-in provisioner, which their node keeps in a trash. A user undeletes one by creating its
 * claim again, with the annotation `UNDELETE` and the `volumeName` that `undeletedName` returns. Authorization, quota
 * and admission therefore apply, and the claim can never get an empty volume instead.
 */
import type { IObjectMeta } from '../api/meta-v1.js';
import type { DeletionCause } from '../kinds/storage/deletion-reasons.js';
import type { NodeFailure } from './node-queries.js';
import type { Measurement } from './volume-usage.js';

/** Annotation on a claim: the deleted volume that it wants, as `node/volume`. */
export const UNDELETE = 'volume.troupe.dev/undelete';

export const DELETED_VOLUMES_PATH = '/troupe/v1/deleted-volumes';

/** Counts only the time in which the node's agent runs. */
export const TRASH_RETENTION_MS = 24 * 3_600_000;

/** Per node. Bounds the agent's memory; disk pressure bounds the bytes. */
export const DELETED_VOLUMES_MAX = 1_000;

/** What is needed to create a claim again. Only the names are known if the claim's deletion was not recorded. */
export interface DeletedClaim extends DeletionCause {
  readonly volume: string;
  readonly namespace: string;
  readonly claim: string;
  /** Excludes later namespaces with the same name. */
  readonly namespaceUid?: string;
  readonly metadata?: Pick<IObjectMeta, 'labels' | 'annotations' | 'managedFields'>;
  readonly storageClassName?: string;
  readonly accessModes?: readonly string[];
  readonly capacity?: string | number;
}

export interface TrashItem extends DeletedClaim {
  /** By the node's clock. Only for display. */
  readonly deletedAt: string;
  /** Absent for a stack's volume without a claim, which waits for its service's next pod. */
  readonly remainingSeconds?: number;
  /** It was not deleted, but has no PersistentVolume, as after a restore. `deletedAt` is its directory's last change. */
  readonly isUnknown?: boolean;
  /** Absent if it is unknown. */
  readonly used?: Measurement | undefined;
}

export interface DeletedVolume extends TrashItem {
  readonly node: string;
  /** The volume is not known to belong to the namespace that has this name now. */
  readonly isFromDeletedNamespace: boolean;
}

/** The response of `GET /troupe/v1/deleted-volumes`. */
export interface DeletedVolumeList {
  readonly items: readonly DeletedVolume[];
  readonly failures: readonly NodeFailure[];
}

/** Identifies a volume in a node's trash, and for an assignment its new owner. */
export type TrashTarget = Pick<DeletedClaim, 'volume' | 'namespace' | 'namespaceUid'> & Pick<TrashItem, 'isUnknown'>;

/** An undeleted volume has a new name, so that a delayed request to delete the old one cannot affect it. */
export function undeletedName(volume: string): string {
  const [, base = volume, count = '0'] = /^(.+)-r(\d+)$/.exec(volume) ?? [];
  return `${base}-r${Number(count) + 1}`;
}
