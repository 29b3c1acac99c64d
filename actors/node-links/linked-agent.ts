/** What a node link knows about its agent as an actor. Agents are untrusted. */
import { AskTimeoutError, NoResponderError } from '../../bus/bus.js';
import { nodeAskSubject } from '../../bus/subjects.js';
import type { ActorContext, RemoteActor, RemoteStatus } from '../../runtime/actor/actor.js';
import { ServiceUnavailableError, StatusError, TimeoutError } from '../../schemas/errors.js';
import { AGENT_ERROR_LENGTH_MAX, AGENT_KILL_MS, type AgentRestarts } from '../../schemas/messages/agent-actor.js';
import { validateAgentRestarts } from '../../schemas/messages/node-link-check.js';
import type { NodeAskProtocol } from '../../schemas/messages/node-link.js';

/** One lost heartbeat, and the wait for its reply, do not make an agent unreachable. */
const SILENT_INTERVALS = 3;

export class LinkedAgent implements RemoteActor {
  /** Undefined until the agent is heard from. */
  #restarts: AgentRestarts | undefined;
  #heardMs: number | undefined;
  /** A request has gone unanswered since the agent was last heard from. */
  #isUnreachable = false;
  /** Set from a kill until the next instance is heard from. */
  #onRestarted: (() => void) | undefined;

  constructor(
    private readonly self: Pick<ActorContext, 'name' | 'bus' | 'clock'>,
    private readonly heartbeatIntervalMs: () => number,
  ) {}

  /** Call it for each registration and heartbeat of the Node's holder. */
  record(restarts: AgentRestarts): void {
    this.#restarts = restarts;
    this.#heardMs = this.self.clock.monotonic();
    this.#isUnreachable = false;
    this.#onRestarted?.();
    this.#onRestarted = undefined;
  }

  status(): RemoteStatus {
    const { restarts = 0, lastError } = this.#restarts ?? {};
    const downCause = this.#findDownCause();
    if (downCause) return { restarts, lastError: downCause, isDown: true };
    return { restarts, lastError, isDown: this.#onRestarted !== undefined };
  }

  async kill(onRestarted: () => void): Promise<void> {
    const { bus, name } = this.self;
    const method: keyof NodeAskProtocol = 'killActor';
    const ask = {
      id: '',
      address: `node/${name}`,
      method,
      message: {},
      budgetMs: AGENT_KILL_MS,
      from: 'system' as const,
    };
    const reply = await bus.ask(nodeAskSubject(name), ask).catch((error: Error) => {
      throw this.#toRefusal(error);
    });
    const killed = validateAgentRestarts(reply);
    // The next instance's registration may have overtaken the reply.
    if (killed.restarts === this.#restarts?.restarts) return;
    this.#restarts = killed;
    this.#onRestarted = onRestarted;
  }

  #findDownCause(): string | undefined {
    if (this.#heardMs === undefined) return 'unknown: it has sent no heartbeat since its node link started';
    const isSilent = this.self.clock.monotonic() - this.#heardMs > SILENT_INTERVALS * this.heartbeatIntervalMs();
    return isSilent || this.#isUnreachable ? 'unreachable: it is stopped, stalled or disconnected' : undefined;
  }

  #toRefusal(error: Error): StatusError {
    if (error instanceof StatusError)
      return new StatusError(409, 'Conflict', error.message.slice(0, AGENT_ERROR_LENGTH_MAX));
    this.#isUnreachable = true;
    if (error instanceof NoResponderError) return new ServiceUnavailableError('it is not connected');
    const cause = error instanceof AskTimeoutError ? 'it did not respond' : error.message;
    return new TimeoutError(`${cause}, and may still receive the kill`);
  }
}
