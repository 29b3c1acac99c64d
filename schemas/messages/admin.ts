/** Read-only queries by which operators inspect hosts. Each reply is a snapshot of one host. */

/** Every host serves this on its own subject and on `admin.hosts`, where the caller gathers all replies. */
export interface HostAdminProtocol {
  report(message: Record<string, never>): HostReport;
  /** Returns `kind: 'elsewhere'` if this host does not own the address's shard. */
  actor(message: { readonly address: string }): ActorReport;
}

export interface HostReport {
  readonly host: string;
  readonly incarnation: string;
  readonly pid: number;
  readonly upMs: number;
  /** Whether the host's lease was renewed recently enough for it to serve requests. */
  readonly mayAct: boolean;
  readonly isLeaving: boolean;
  /** Leases that expired while the process was running. */
  readonly leasesLost: number;
  /** Hosts with a valid lease, as of this host's last read of the store. */
  readonly living: readonly string[];
  /** Revisions committed since the host started; and the rate over the last ten seconds. */
  readonly commits: number;
  readonly commitsPerSecond: number;
  /** Messages that resource actors are processing or have queued. */
  readonly pending: number;
  /** Shard claims granted since the host started. */
  readonly claimed: number;
  /** Every type that hosts serve, with the shards that this host owns. */
  readonly types: readonly TypeReport[];
}

export type ActorKind = 'resource' | 'interleaving' | 'controller';

export interface TypeReport {
  readonly type: string;
  readonly kind: ActorKind;
  /** The type's total number of slots, across all hosts. */
  readonly slots: number;
  readonly shards: readonly ShardReport[];
}

export interface ShardReport {
  readonly slot: number;
  readonly storeGeneration: number;
  readonly epoch: number;
  /** Number of loaded objects or running actors. */
  readonly actors: number;
  /** In-flight and queued messages. */
  readonly waiting: number;
  readonly restarts: number;
  /** Running interleaving actors and controllers, busiest first; at most `listedActorsMax`. */
  readonly living: readonly RunningActorReport[];
}

export interface RunningActorReport {
  readonly address: string;
  readonly waiting: number;
  readonly restarts: number;
  readonly lastError?: string | undefined;
}

export type ActorReport = { readonly kind: 'elsewhere' } | OwnedActorReport;

export interface OwnedActorReport {
  readonly kind: ActorKind;
  readonly address: string;
  readonly host: string;
  /** For example `pods#3`. */
  readonly shard: string;
  readonly storeGeneration: number;
  readonly epoch: number;
  /** Whether an instance exists. A resource actor has one only while messages are pending. */
  readonly isLiving: boolean;
  readonly waiting: number;
  readonly restarts: number;
  readonly lastError?: string | undefined;
  /** The last committed state. Absent for actors without a snapshot. */
  readonly state?: StateReport | 'absent' | 'not loaded yet';
}

export interface StateReport {
  readonly revision: number;
  readonly resourceVersion: string;
  readonly bytes: number;
}
