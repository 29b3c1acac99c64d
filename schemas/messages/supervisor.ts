/**
 * The faults that only the supervisor of a distributed cluster on one machine (`troupe up --hosts N`) can inject,
 * because it owns the servers and the nodes' containers. It restarts what is killed, and ends every other fault by its
 * own clock.
 */
import type { ChaosResult } from './chaos.js';

/** Served on `apiChaosSupervisorSubject`. In any other cluster, nothing responds there. */
export interface SupervisorProtocol {
  describe(message: Record<string, never>): SupervisorReport;
  /** Throws NotFoundError for an unknown part, and ConflictError if it is down or already has a fault. */
  inject(message: PartFault): ChaosResult;
  /** Ends all faults that `inject` has started. */
  calm(message: Record<string, never>): ChaosResult;
}

/** `nats` and `redis` have one part each, which has the name of its kind. */
export type PartKind = 'nats' | 'redis' | 'host' | 'gateway' | 'node';

export interface PartReport {
  readonly kind: PartKind;
  readonly name: string;
  readonly state: 'starting' | 'running' | 'restarting' | 'powered-off';
  readonly restarts: number;
  /** Of a part that fails to start: what it has said last. */
  readonly error?: string | undefined;
  /** Of a node. */
  readonly site?: string | undefined;
}

export type PartFault =
  /** SIGKILL, after the reply. Of a node, it kills the agent's process and leaves the pods running. */
  { readonly action: 'kill'; readonly kind: PartKind; readonly name: string } | TimedPartFault;

/**
 * `power-off` kills a node with all its pods. `cut-off` drops all packets between a node and everything else. Of a
 * site, it drops those that leave or enter the site, so that its nodes still reach each other.
 */
export type TimedPartFault =
  | { readonly action: 'power-off'; readonly kind: 'node'; readonly name: string; readonly forMs: number }
  | { readonly action: 'cut-off'; readonly kind: 'node' | 'site'; readonly name: string; readonly forMs: number };

export type ActivePartFault = TimedPartFault & { readonly leftMs: number };

export interface SupervisorReport {
  readonly parts: readonly PartReport[];
  readonly faults: readonly ActivePartFault[];
}
