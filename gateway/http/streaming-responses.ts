/**
 * Tracks long-running responses: watches, followed logs and upgraded connections. On shutdown the server closes these
 * and waits for all others.
 */
import type { EventEmitter } from 'node:events';

interface Destroyable extends Pick<EventEmitter, 'once'> {
  destroy(): unknown;
}

export class StreamingResponses {
  readonly #open = new Set<Destroyable>();

  add(answer: Destroyable): void {
    this.#open.add(answer);
    answer.once('close', () => this.#open.delete(answer));
  }

  destroyAll(): void {
    for (const answer of this.#open) answer.destroy();
  }
}
