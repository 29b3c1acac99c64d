/**
 * Queues the agent's Events for the control plane. Events are batched per event loop turn, and the oldest are dropped
 * when the queue is full.
 */
import type { Turn } from '../../runtime/process/turn.js';
import type { NodeEvent } from '../../schemas/messages/node-link.js';
import { agentLimits } from '../agent-limits.js';
import { truncate } from '../../schemas/text/truncate.js';
import { skipItem } from '../../runtime/process/skipped-items.js';
import { sendApart } from './send-apart.js';

export class EventOutbox {
  #waiting: NodeEvent[] = [];
  #scheduled = false;
  #sending = false;

  constructor(
    private readonly turn: Turn,
    private readonly send: (events: NodeEvent[]) => Promise<void>,
  ) {}

  add(event: NodeEvent): void {
    if (this.#waiting.length >= agentLimits.eventsWaitingMax) this.#waiting.shift();
    this.#waiting.push({ ...event, message: truncate(event.message, agentLimits.eventCharactersMax) });
    this.#schedule();
  }

  /** Resumes sending after the agent has registered. */
  resume(): void {
    this.#schedule();
  }

  #schedule(): void {
    if (this.#scheduled || this.#sending || this.#waiting.length === 0) return;
    this.#scheduled = true;
    this.turn.afterThisTurn(() => {
      this.#scheduled = false;
      void this.#flush();
    });
  }

  async #flush(): Promise<void> {
    if (this.#sending) return;
    const batch = this.#waiting.slice(0, agentLimits.eventsPerAskMax);
    if (batch.length === 0) return;
    this.#sending = true;
    try {
      await sendApart(batch, this.send, ({ namespace, involved }, cause) =>
        skipItem('node-events', `${involved.kind} ${namespace}/${involved.name}`, cause),
      );
      this.#waiting = this.#waiting.slice(batch.length);
      this.#sending = false;
      this.#schedule();
    } catch {
      this.#sending = false; // The batch is retried at the next registration or event.
    }
  }
}
