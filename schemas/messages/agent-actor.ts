/** A node agent as an actor. It runs in its node's process, and its node link reports on it and relays its kills. */

/** The address is `node-agent/NODE`. */
export const AGENT_ACTOR_TYPE = 'node-agent';

export const isAgentAddress = (address: string): boolean => address.startsWith(`${AGENT_ACTOR_TYPE}/`);

export const AGENT_ERROR_LENGTH_MAX = 300;

/** Sent with registrations and heartbeats. */
export interface AgentRestarts {
  readonly restarts: number;
  /** The cause of the last restart. */
  readonly lastError?: string | undefined;
}

/** How long a node link waits for its agent to confirm a kill. The agent may be busy, or behind a slow link. */
export const AGENT_KILL_MS = 8_000;
