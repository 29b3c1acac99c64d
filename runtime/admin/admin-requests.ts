/** Sends the requests of an operator or a gateway to the cluster's processes. They are never retried. */
import type { Ask, Bus } from '../../bus/bus.js';
import { StatusError } from '../../schemas/errors.js';
import type { Random } from '../process/random.js';

export const defaultBudgetMs = 2_000;

export class AdminRequests {
  constructor(
    private readonly bus: Pick<Bus, 'ask' | 'gather'>,
    private readonly random: Pick<Random, 'uuid'>,
  ) {}

  /** Broadcasts a request and returns the answers received within `budgetMs`. Throws if there were only refusals. */
  async gather<T>(
    subject: string,
    method: string,
    message: unknown,
    expect: number,
    budgetMs = defaultBudgetMs,
  ): Promise<T[]> {
    const replies = await this.bus.gather(subject, this.#newAsk(method, message, budgetMs), expect);
    const answers = replies.flatMap((reply) => (reply.kind === 'answer' ? [reply.answer as T] : []));
    const refused = replies.find((reply) => reply.kind === 'refusal');
    if (answers.length === 0 && refused?.kind === 'refusal' && refused.error instanceof StatusError)
      throw refused.error;
    return answers;
  }

  /** Sends a request to one process. Throws NoResponderError if it is absent, and AskTimeoutError on timeout. */
  async ask<T>(subject: string, method: string, message: unknown, budgetMs = defaultBudgetMs): Promise<T> {
    return (await this.bus.ask(subject, this.#newAsk(method, message, budgetMs))) as T;
  }

  #newAsk(method: string, message: unknown, budgetMs: number): Ask {
    return { id: `operator.${this.random.uuid()}`, address: 'hosts', method, message, budgetMs, from: 'system' };
  }
}
