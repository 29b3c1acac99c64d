/** The queries by which operators and gateways inspect hosts. Each reply is a snapshot of one host. */
import type { ChaosResult } from './chaos.js';

/** Every host serves this on its own subject and on `admin.hosts`, where the caller gathers all replies. */
export interface HostAdminProtocol {
  report(message: Record<string, never>): HostReport;
  /** Returns `kind: 'elsewhere'` if this host does not own the address's shard. */
  actor(message: { readonly address: string }): ActorReport;
}

/** Every host serves this to gateways, on `ask.admin.hosts`. */
export interface GatewayAdminProtocol extends HostAdminProtocol {
  overview(message: Record<string, never>): HostOverview;
  search(message: ActorSearch): HostIdentity & { readonly actors: readonly ActorRow[]; readonly hasMore: boolean };
  /** Needs no `--allow-chaos`. */
  killActor(message: { readonly address: string }): ChaosResult;
}

export interface HostIdentity {
  readonly host: string;
  /** Hosts with a valid lease, as of this host's last read of the store. */
  readonly living: readonly string[];
}

/** A compact report, which gateways poll while somebody watches. */
export interface HostOverview extends HostIdentity {
  /** `lost`: the host cannot reach the store. */
  readonly lease: 'held' | 'leaving' | 'lost';
  readonly commitsPerSecond: number;
  /** Whether the host accepts faults other than killed actors. */
  readonly allowsChaos: boolean;
  readonly types: readonly OwnedType[];
  readonly transitions: readonly Transition[];
}

/** The shards of one type that one host owns, if any. */
export interface OwnedType extends Omit<TypeReport, 'shards'> {
  readonly shards: readonly (readonly [slot: number, epoch: number, waiting: number])[];
}

/** A step in the failure or recovery of an actor or a shard. */
export interface Transition {
  /** Counts from 1 in each process. */
  readonly sequence: number;
  /** By the host's clock, since the Unix epoch. */
  readonly timeMs: number;
  /** An actor's address, a shard such as `pods#3`, or a host's name. */
  readonly subject: string;
  /** `resumed`: the new instance handled a message. `lost` and `claimed` apply to shards, `left` to hosts. */
  readonly event: 'killed' | 'failed' | 'restarted' | 'resumed' | 'lost' | 'claimed' | 'left';
  readonly detail?: string;
  /** Above 1 if further shards were lost or claimed together with `subject`. */
  readonly count: number;
}

export interface ActorSearch {
  readonly search: string;
  readonly limit: number;
}

export const actorSearchLimits = { lengthMax: 500, rowsMax: 1_000 } as const;

export interface ActorRow extends RunningActorReport {
  readonly kind: ActorKind;
  readonly host: string;
  readonly shard: string;
  readonly epoch: number;
  readonly isDown: boolean;
}

export interface HostReport extends HostIdentity {
  readonly incarnation: string;
  readonly pid: number;
  readonly upMs: number;
  /** Whether the host's lease was renewed recently enough for it to serve requests. */
  readonly mayAct: boolean;
  readonly isLeaving: boolean;
  /** Leases that expired while the process was running. */
  readonly leasesLost: number;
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
  /**
   * Running interleaving actors and controllers, busiest first; at most `listedActorsMax`. A shard of `node-link` also
   * lists the agents of its nodes, which its sums leave out.
   */
  readonly living: readonly RunningActorReport[];
}

export interface RunningActorReport {
  readonly address: string;
  readonly waiting: number;
  readonly restarts: number;
  readonly lastError?: string | undefined;
  /** True from a failure until the actor is started again, and while a node agent is not known to be running. */
  readonly isDown?: boolean;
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
