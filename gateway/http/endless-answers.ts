/**
 * Tracks long-running responses: watches, followed logs and upgraded connections. On shutdown the server closes these
 * and waits for all others.
 */
import type { EventEmitter } from 'node:events';

interface Endless extends Pick<EventEmitter, 'once'> {
  destroy(): unknown;
}

export class EndlessAnswers {
  readonly #open = new Set<Endless>();

  add(answer: Endless): void {
    this.#open.add(answer);
    answer.once('close', () => this.#open.delete(answer));
  }

  destroyAll(): void {
    for (const answer of this.#open) answer.destroy();
  }
}
