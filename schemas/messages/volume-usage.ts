/** What built-in volumes use of their nodes' disks. */
import type { TrashItem } from './deleted-volumes.js';
import type { NodeFailure } from './node-queries.js';

export const VOLUME_USAGE_PATH = '/troupe/v1/volume-usage';

export interface DiskAmount {
  /** Allocated blocks, as `du` counts them. */
  readonly bytes: number;
  /** Directories and links count too. */
  readonly files: number;
}

export interface Measurement extends DiskAmount {
  /** By the node's clock. Only for display. */
  readonly time: string;
}

export interface VolumeSize {
  /** Absent if it is unknown. */
  readonly used?: Measurement | undefined;
  /** Why it is unknown. */
  readonly message?: string | undefined;
}

/** The request of the node query `volume-usage`. */
export interface VolumeUsageRequest {
  /** Also asks for the volumes in the trash whose deletion no user requested. */
  readonly withLost?: boolean;
}

/** An item of that query. `spare` is the room for a copy, above the node's eviction thresholds. */
export type VolumeUsageItem =
  | { readonly kind: 'volume'; readonly volume: string; readonly size: VolumeSize }
  | { readonly kind: 'spare'; readonly spare: DiskAmount }
  | { readonly kind: 'lost'; readonly lost: TrashItem };

export interface ClaimSize extends VolumeSize {
  readonly namespace: string;
  readonly claim: string;
  readonly volume: string;
  readonly node: string;
  /** The node has answered, and has no directory for the volume. */
  readonly isMissing?: boolean;
}

/** The response of `GET /troupe/v1/volume-usage`: each claim that has a built-in volume. */
export interface ClaimSizeList {
  readonly items: readonly ClaimSize[];
  readonly failures: readonly NodeFailure[];
}

export const isDiskAmount = (amount: Partial<DiskAmount> | null | undefined): amount is DiskAmount =>
  [amount?.bytes, amount?.files].every((count) => Number.isFinite(count) && count! >= 0);
