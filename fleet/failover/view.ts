/**
 * The failover state that the control-plane nodes agree on, and the only data in their etcd: which node runs the Redis
 * primary, and which holds the API's virtual IP.
 */

/** A lease. The owner holds it for as long as `beat` keeps changing. */
export interface OwnerLease {
  readonly owner: string;
  /** Incremented by each heartbeat of the owner. */
  readonly beat: number;
}

/** A term in which the owner's Redis is the primary, or is being promoted. */
export interface PrimaryTerm extends OwnerLease {
  readonly kind: 'reign';
  /**
   * The term of the data that the owner was elected with. With other data, such as an empty disk, it must not start
   * this term.
   */
  readonly basis: number;
  /** Whether replicas may replicate from the primary. */
  readonly isOpen: boolean;
  /** Copied from the preceding election. Reset to 0 once the primary serves requests. */
  readonly fenceMs: number;
  /** The replicas that may have confirmed writes which are only in their memory, as during a full resync. */
  readonly copying?: readonly string[] | undefined;
}

/**
 * During an election there is no primary and no node replicates from one. No write can therefore be acknowledged that
 * the next primary would lack.
 */
export interface Election {
  readonly kind: 'election';
  /** The view number of the last term. */
  readonly last: number;
  /** The `basis` of the last term. */
  readonly basis: number;
  /** The previous primary, which stepped down or was deposed. It is re-elected only if there is no alternative. */
  readonly deposed: string;
  /**
   * For this long after the election starts, the old primary may still hold the virtual IP and serve reads. It cannot
   * acknowledge writes, because it has no replicas.
   */
  readonly fenceMs: number;
  /** Votes by machine name. Each machine stops replicating from the old primary before it votes. */
  readonly answers: Readonly<Record<string, ElectionVote>>;
  /** Copied from the last term. */
  readonly copying?: readonly string[] | undefined;
}

/** Describes how current the data in a machine's Redis is. */
export interface ElectionVote {
  /** The view number of the primary that wrote the newest data; 0 for data from before the first view. */
  readonly term: number;
  /** The replication offset within that term. Absent if Redis has restarted since and the offset is unknown. */
  readonly offset?: number;
  /** Absent if the server's state has none. */
  readonly position?: DataPosition;
}

/** Orders the copies of one term. Unlike a replication offset, it is read from the data, and so survives a restart. */
export interface DataPosition {
  /** Counts the steps by which types moved between Redis servers. Only those can lower `writes`. */
  readonly moves: number;
  readonly writes: number;
}

export interface FleetView {
  /** Incremented for each term and each election. */
  readonly number: number;
  /** The machines whose data counts in an election; at most three. */
  readonly members: readonly string[];
  readonly store: PrimaryTerm | Election;
  readonly api?: OwnerLease | undefined;
}

/**
 * A new primary writes this marker before it accepts other writes. Its replicas receive the marker and retain it across
 * restarts.
 */
export interface TermMarker {
  readonly term: number;
  /** The primary's Redis replication ID, to which offsets refer. */
  readonly stream: string;
}
