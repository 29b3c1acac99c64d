/** The Allocation type: the hub's decisions about one workload. It is committed before the Works that follow from it. */
import { createHash } from 'node:crypto';
import type { KubeObject } from '../meta/object.js';
import type { Override } from './placement.js';
import type { Manifest } from './work.js';

export const ALLOCATION_TYPE = 'allocations.troupe.dev';

/** What one member has won. */
export interface Share {
  readonly name: string;
  readonly replicas: number;
  /** The replicas that the member could hold, by its latest bid. Shares are proportional to it. */
  readonly weight: number;
  /** Replicas that have moved to other members, and keep running here until those are available. */
  readonly surplus?: number;
  /** The surplus has moved because the member is lost. */
  readonly failedOver?: boolean;
  /** Those of `replicas` that replace a lost member's. */
  readonly standIns?: number;
}

/** The latest version that has passed all stages of a rollout. */
export interface ApprovedVersion {
  readonly manifest: Manifest;
  readonly overrides: readonly Override[];
  /** For sites: `overrides` also record which sites use their own copies of ConfigMaps and Secrets. */
  readonly hasConfigMarks?: boolean;
}

/** A member in which a revision has failed. It halts the rollout until the member reports otherwise. */
export interface RolloutFailure {
  readonly name: string;
  readonly revision: string;
  /** Identifies the version once the member has left, and nothing can be rendered for it. */
  readonly version?: string;
  readonly message: string;
}

export interface AllocationSpec {
  /** The workload's type and UID. */
  readonly type: string;
  readonly uid: string;
  readonly placement: string;
  readonly mode: 'Duplicate' | 'Divide' | 'Whole';
  readonly clusters: readonly Share[];
  /** The workload's store generation when it was last placed. An earlier one may predate a restore of the hub. */
  readonly storeGeneration: number;
  readonly approved?: ApprovedVersion;
  readonly failures?: readonly RolloutFailure[];
}

export interface RecordedBid {
  readonly cluster: string;
  /** Absent if the member made no bid. */
  readonly fits?: number;
  readonly won: number;
  readonly reason?: string;
}

export interface RecordedAuction {
  readonly time: string;
  /** The replicas on offer. */
  readonly replicas: number;
  /** The number of selected members. `bids` may list fewer, winners first. */
  readonly clusters: number;
  readonly bids: readonly RecordedBid[];
}

export interface Allocation extends KubeObject {
  spec: AllocationSpec;
  status?: { readonly auction?: RecordedAuction };
}

const NAME_LENGTH_MAX = 253;
/** 64 bits, so that no user can find a name with the hash of another's. */
const HASH_LENGTH = 16;

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, HASH_LENGTH);

/** Returns a valid name of at most `lengthMax` characters that starts like `text`, and is unique for `identity`. */
function hashedName(text: string, identity: string, lengthMax: number): string {
  const start = text.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  return `${start.slice(0, lengthMax - HASH_LENGTH - 1)}-${hashOf(identity)}`;
}

/** The Allocation is in the workload's namespace. */
export function allocationNameOf(kind: string, name: string): string {
  const plain = `${kind.toLowerCase()}-${name}`;
  return plain.length <= NAME_LENGTH_MAX ? plain : hashedName(plain, plain, NAME_LENGTH_MAX);
}

/** The name of an object's Work in every member. `key` is the object's. */
export const workNameOf = (type: string, key: string): string =>
  hashedName(`${type.split('.')[0]}-${key}`, `${type}|${key}`, 63);
