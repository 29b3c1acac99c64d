/** The working state of one control-plane node, which its supervisor measures and serves on the join port. */

export interface PartHealth {
  readonly isWorking: boolean;
  /** Why not, as the end of a sentence that begins with the part's name: "does not respond (ECONNREFUSED)". */
  readonly reason?: string | undefined;
  /** False if the part does not respond at all. Absent if it cannot be asked, because another part is down. */
  readonly isAnswering?: boolean | undefined;
  /** The part is loading, copying or writing out its data, and needs time rather than a repair. */
  readonly isCatchingUp?: boolean | undefined;
  /** How often the process has exited by itself in the last few minutes. */
  readonly restarts?: number | undefined;
}

/** The place of a node's Redis in the replication. */
export interface Replication {
  /** The node whose Redis this one takes for the primary, which may be itself. */
  readonly primary?: string | undefined;
  /** The term of its data. */
  readonly term?: number | undefined;
  /** On the primary: the nodes whose replicas acknowledge its writes. */
  readonly replicas: readonly string[];
}

/** What the failover managers have agreed on, as read through the node's etcd member. */
export interface Agreement {
  /** Absent during an election. */
  readonly primary?: string | undefined;
  readonly term: number;
  /** The nodes whose data counts in an election. */
  readonly members: readonly string[];
}

/** A Redis server from `troupe store add`, as one control-plane node sees it. */
export interface AddedServerHealth extends PartHealth {
  readonly name: string;
  readonly holdsData: boolean;
  /** The IP addresses without which it accepts no writes: its own, and that of its only replica. */
  readonly addresses: readonly string[];
  /** One of these addresses belongs to the measuring node. */
  readonly isLocal: boolean;
}

export interface MemberHealth {
  readonly machine: string;
  /** By the supervisor's process names: `redis`, `nats`, `voter` (etcd), `keeper`, `host`, `host-2`, `gateway`. */
  readonly parts: Readonly<Record<string, PartHealth>>;
  readonly replication?: Replication | undefined;
  readonly agreement?: Agreement | undefined;
  /** The other voting nodes that this node can connect to, and whose NATS servers received a message through its own. */
  readonly routes: readonly string[];
  /** Absent if the node's Redis could not be read. */
  readonly addedServers?: readonly AddedServerHealth[] | undefined;
  readonly freeDiskBytes: number;
  /** The node's clock when it sent the record. */
  readonly timeMs: number;
  /** How far the node's clock is ahead of the receiver's, which sets this field. */
  readonly clockOffsetMs?: number | undefined;
}

const PART_TITLES: Readonly<Record<string, string>> = {
  redis: 'Redis',
  nats: 'NATS',
  voter: 'etcd',
  keeper: 'the failover manager',
};

/** The part's name in messages. */
export const partTitle = (name: string): string => PART_TITLES[name] ?? `the ${name} process`;
