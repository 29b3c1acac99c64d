/**
 * The agent's only channel to the control plane: requests to its own node-link actor. The agent accepts no inbound
 * connections for this.
 */
import { type Bus, NoResponderError } from '../../bus/bus.js';
import { nodeHelloSubject, nodeUpSubject } from '../../bus/subjects.js';
import type { Random } from '../../runtime/process/random.js';
import { StatusError } from '../../schemas/errors.js';
import type { NodeHello, NodeUpProtocol } from '../../schemas/messages/node-link.js';
import { inProcessAgent } from '../../schemas/messages/in-process-agent.js';
import { agentLimits } from '../agent-limits.js';
import type { ReplyTimes } from './reply-times.js';

type Message<M extends keyof NodeUpProtocol> = Parameters<NodeUpProtocol[M]>[0];
type Answer<M extends keyof NodeUpProtocol> = Awaited<ReturnType<NodeUpProtocol[M]>>;

/** Requests that are retried until they succeed, and whose duration depends only on the control plane and the link. */
const SESSION_METHODS: ReadonlySet<keyof NodeUpProtocol> = new Set([
  'register',
  'resume',
  'heartbeat',
  'keepalive',
  'report',
  'podGone',
  'events',
]);

export class UpLink {
  readonly #subject: string;

  constructor(
    private readonly bus: Bus,
    private readonly nodeName: string,
    private readonly random: Random,
    /** Without it, budgets are fixed. */
    private readonly replyTimes?: ReplyTimes,
  ) {
    this.#subject = nodeUpSubject(nodeName);
  }

  /**
   * Throws StatusError, NoResponderError or AskTimeoutError. If no host serves this node yet, publishes a hello so that
   * the next attempt finds one. Over NATS, `budgetMs` limits the time without progress, so a large message on a slow link
   * may take longer.
   */
  async ask<M extends keyof NodeUpProtocol>(
    method: M,
    message: Message<M>,
    budgetMs: number = agentLimits.askBudgetMs,
  ): Promise<Answer<M>> {
    const id = this.random.uuid();
    const times = SESSION_METHODS.has(method) ? this.replyTimes : undefined;
    const onReply = times?.start();
    const ask = {
      id,
      address: `node-link/${this.nodeName}`,
      method,
      message,
      budgetMs: times?.extend(budgetMs) ?? budgetMs,
      from: 'system' as const,
      [inProcessAgent]: true,
    };
    try {
      const answer = await this.bus.ask(this.#subject, ask);
      onReply?.();
      return answer as Answer<M>;
    } catch (error) {
      if (error instanceof StatusError) onReply?.();
      if (error instanceof NoResponderError) this.hello();
      throw error;
    }
  }

  /** Sends a request that changes nothing. Never rejects. */
  isAnswering(budgetMs: number): Promise<boolean> {
    return this.ask('events', { events: [] }, budgetMs).then(
      () => true,
      () => false,
    );
  }

  hello(): void {
    this.bus.publish(nodeHelloSubject(this.nodeName), { kind: 'hello', node: this.nodeName } satisfies NodeHello);
  }
}
