/** Messages between hosts. They are all hints: the store decides who owns which shards. */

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
  /** The host is shutting down and must be left out of the shard ranking. */
  readonly isLeaving: boolean;
  /**
   * The highest store generation that the host has seen. A generation bump must exceed it, even if the store has lost
   * it.
   */
  readonly storeGeneration: number;
  /** Number of shards that the host is waiting to take over from live owners. Joining hosts use it to take turns. */
  readonly moving: number;
  /** The number of shards that the host's namespaced controllers assume. Absent from earlier releases, which have 1. */
  readonly controllerShards?: number;
  /** The minor version of Kubernetes whose kinds the host serves. Absent from earlier releases, which serve 36. */
  readonly kubernetesMinor?: number;
  /** The routes whose pod changes the host needs, as a decimal bit mask. Absent if it follows all pods, or none. */
  readonly podRoutes?: string | undefined;
  /** The same for all routed types. Absent from earlier releases. */
  readonly routes?: Readonly<Record<string, string | undefined>>;
  /** Whether the host no longer runs controllers in the shards that they shared before storage format 4. */
  readonly hasSplitShards?: boolean;
  /** Whether the host's commits update the store's indexes. Absent from earlier releases. */
  readonly updatesIndexes?: boolean;
  /** NATS has refused some of the host's subscriptions, so some of its shards get no requests. */
  readonly lacksSubscriptions?: boolean | undefined;
  /** The host's wall clock, in milliseconds since 1970. Absent from earlier releases. */
  readonly timeMs?: number;
  /** By flag: the settings that must match on all hosts. Absent from earlier releases. */
  readonly settings?: Readonly<Record<string, string>> | undefined;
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
