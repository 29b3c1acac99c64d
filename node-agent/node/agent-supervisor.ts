/** Replaces a killed instance of the agent, and counts its restarts. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { backOffMs } from '../../schemas/back-off.js';
import { StatusError } from '../../schemas/errors.js';
import { AGENT_ERROR_LENGTH_MAX, type AgentRestarts } from '../../schemas/messages/agent-actor.js';
import { actors as limits } from '../../schemas/limits.js';

export interface AgentSupervisorDependencies {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Those of the process, after it has stalled. */
  readonly earlierRestarts?: AgentRestarts | undefined;
  /** Kills the current instance before it returns, and resolves when the next one has registered. */
  replace(): Promise<void>;
}

export class AgentSupervisor {
  #restarts: AgentRestarts;
  #isStarting = true;

  constructor(private readonly deps: AgentSupervisorDependencies) {
    this.#restarts = deps.earlierRestarts ?? { restarts: 0 };
  }

  get restarts(): AgentRestarts {
    return this.#restarts;
  }

  /** Called when the first instance has registered. */
  markStarted(): void {
    this.#isStarting = false;
  }

  /** Returns before the next instance has started. Throws a 409 StatusError while one is starting. */
  kill(): AgentRestarts {
    if (this.#isStarting) throw new StatusError(409, 'Conflict', 'it is starting');
    this.#isStarting = true;
    this.#count('killed by an operator');
    void this.#restart();
    return this.#restarts;
  }

  async #restart(): Promise<void> {
    const { clock } = this.deps;
    for (let failures = 0; this.#isStarting; failures++) {
      try {
        await this.deps.replace();
        this.#isStarting = false;
      } catch (error) {
        this.#count(`failed to start: ${(error as Error).message}`);
        await sleep(clock, backOffMs(failures, limits.restartFirstMs, limits.restartMaxMs));
      }
    }
  }

  #count(cause: string): void {
    const { logger, nodeName } = this.deps;
    logger.warn({ node: nodeName, error: cause }, 'the node agent will be restarted');
    this.#restarts = { restarts: this.#restarts.restarts + 1, lastError: cause.slice(0, AGENT_ERROR_LENGTH_MAX) };
  }
}
