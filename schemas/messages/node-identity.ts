/**
 * A copy of a machine's disk has the machine's name and credentials. So that only one agent runs a Node's pods, the
 * agent that holds the Node answers on a subject of its own, and the node link asks there before it admits another.
 */
import { StatusError } from '../errors.js';

/** Where a registering agent stands. */
export interface IdentityClaim {
  /** `refused` and `stopping` follow a refusal: in the second, the agent still has pods to stop. */
  readonly standing: 'new' | 'holding' | 'stopping' | 'refused';
  /** How long the agent has held the Node. */
  readonly heldMs?: number | undefined;
}

/** The answer of the agent that holds a Node. */
export interface NodeHolder {
  readonly incarnation: string;
  readonly address: string;
  readonly heldMs: number;
}

/** The reason of the refusal, and the type of the Node's condition while an agent is being refused. */
export const DUPLICATE_MACHINE = 'DuplicateMachine';

/** How often a refused agent asks again. */
export const REFUSED_RETRY_MS = 10_000;

export const isDuplicateRefusal = (error: unknown): boolean =>
  error instanceof StatusError && error.reason === DUPLICATE_MACHINE;
