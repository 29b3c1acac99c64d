/**
 * Fault injection, which operators can request in a cluster created with --allow-chaos. Every fault expires by the
 * affected process's own clock, so none is left behind if the operator disconnects.
 */

/**
 * Hosts and gateways serve this on their own subject and on `chaos`, where the caller gathers all replies. Agents serve
 * it under their own subject, relayed by a host.
 */
export interface ChaosProtocol {
  describe(message: Record<string, never>): ProcessReport;
  fault(message: BusFault): ChaosResult;
  /** Clears all bus faults. */
  calm(message: Record<string, never>): ChaosResult;
  /** Replies, then kills the process with SIGKILL. */
  kill(message: Record<string, never>): ChaosResult;
  /** Replies, then stops the process with SIGSTOP and resumes it after `forMs`. */
  pause(message: { readonly forMs: number }): ChaosResult;
  /** Hosts only. */
  killActor(message: { readonly address: string }): ChaosResult;
  /** Hosts only. */
  killShard(message: { readonly type: string; readonly slot: number }): ChaosResult;
}

/** Sent to any host to be relayed to an agent, because agents receive messages only from hosts. */
export interface AgentRelay {
  readonly node: string;
  readonly method: 'describe' | 'fault' | 'calm' | 'kill' | 'pause';
  readonly message: unknown;
}

/** Sent to any host to be relayed to one gateway, or without `name` to all. */
export interface GatewayRelay {
  readonly name?: string;
  readonly method: string;
  readonly message: unknown;
}

export type BusEffect = 'drop' | 'delay' | 'duplicate';

/** A fault that affects the messages that a process sends or receives. */
export interface BusFault {
  readonly effect: BusEffect;
  /** A subject as in bus/subjects.ts. It may end in `.>`, and a token may be `*`. `>` matches every subject. */
  readonly subject: string;
  /** The fraction of messages affected, from 0 to 1. */
  readonly rate: number;
  /** The maximum delay. Each message gets a random delay, which reorders messages. */
  readonly delayMs: number;
  readonly forMs: number;
}

export interface ActiveFault extends BusFault {
  readonly leftMs: number;
  /** Number of messages affected so far. */
  readonly struck: number;
}

export interface ProcessReport {
  readonly role: 'host' | 'gateway' | 'agent';
  readonly name: string;
  readonly pid: number;
  readonly faults: readonly ActiveFault[];
}

/**
 * `what` describes the result, without a final period: `h1: pods#3 is dropped at epoch 4`. `isDone` is false if the
 * target is not in this process.
 */
export interface ChaosResult {
  readonly isDone: boolean;
  readonly what: string;
  /** Set by the target's owner if it cannot apply the fault. `what` then has the cause. */
  readonly refusal?: { readonly code: number; readonly reason: string };
}

/** The pod condition in which an agent reports faults; see schemas/chaos/active-pod-faults.ts. */
export const FAULT_CONDITION = 'troupe.dev/FaultInjected';

export const chaosLimits = {
  /** Concurrent faults per process. */
  faultsMax: 32,
  /** A fault that outlasts the operator's attention is an outage. */
  forMsMax: 10 * 60_000,
  delayMsMax: 60_000,
  /** Delayed messages per process. Further messages are delivered immediately. */
  heldMax: 10_000,
} as const;
