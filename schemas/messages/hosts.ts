/** Messages between hosts. They are all hints: the store decides who owns which shards. */
import { isSupportedPeer } from '../release.js';

export interface ShardName {
  readonly type: string;
  readonly slot: number;
}

/** Each host publishes this with every lease renewal, to show other hosts that it is alive. */
export interface HostAnnouncement {
  readonly kind: 'announced';
  /** The host's name, which is stable across restarts. */
  readonly host: string;
  readonly incarnation: string;
  /** Release 0.3.0 sends none. */
  readonly version?: string;
  /** The host is shutting down and must be left out of the shard ranking. */
  readonly isLeaving: boolean;
  /**
   * The highest store generation that the host has seen. A generation bump must exceed it, even if the store has lost
   * it.
   */
  readonly storeGeneration: number;
  /** Number of shards that the host is waiting to take over from live owners. Joining hosts use it to take turns. */
  readonly moving: number;
  /** The number of shards that the host's namespaced controllers assume. */
  readonly controllerShards: number;
  /** The minor version of Kubernetes whose kinds the host serves. */
  readonly kubernetesMinor: number;
  /** By type: the routes whose changes the host needs, as a decimal bit mask. Absent if it follows all, or none. */
  readonly routes: Readonly<Record<string, string | undefined>>;
  /** Release 0.3.0 reads the routes of pods here. */
  readonly podRoutes?: string | undefined;
  /** False if a host of release 0.3.0 runs on a storage format before 4. It starts some controllers only if true. */
  readonly hasSplitShards: boolean;
  /** Release 0.3.0 builds the store's indexes only if all hosts send this. */
  readonly updatesIndexes: true;
  /** NATS has refused some of the host's subscriptions, so some of its shards get no requests. */
  readonly lacksSubscriptions?: boolean | undefined;
  /** The host's wall clock, in milliseconds since 1970. */
  readonly timeMs: number;
  /** By flag: the settings that must match on all hosts. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
}

/**
 * Of the releases that send no version, only 0.3.0 sends `kubernetesMinor`. The announcement of an unsupported host
 * may lack other fields too.
 */
export function isSupportedHost({ version, kubernetesMinor }: Partial<HostAnnouncement>): boolean {
  return isSupportedPeer(version ?? (kubernetesMinor === undefined ? undefined : '0.3.0'));
}

/** A running host that is too old for this release. */
export interface UnsupportedHost {
  readonly host: string;
  /** How long it has been heard. */
  readonly forMs: number;
}

/** A joining host asks the current owners to release the shards for which it ranks first. */
export interface ShardsWanted {
  readonly kind: 'wanted';
  readonly host: string;
  readonly shards: readonly ShardName[];
}

/** The shards were released, so the host that ranks first can claim them immediately. */
export interface ShardsReleased {
  readonly kind: 'released';
  readonly host: string;
  readonly shards: readonly ShardName[];
}

export type HostMessage = HostAnnouncement | ShardsWanted | ShardsReleased;
