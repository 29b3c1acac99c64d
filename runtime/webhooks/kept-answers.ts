/**
 * A TTL cache of responses from another server. Its keys derive from client input, so both the number of entries and
 * the key length are limited.
 */
import type { Clock } from '../process/clock.js';

const ANSWERS_MAX = 8_192;
const QUESTION_LENGTH_MAX = 10_000;

export class KeptAnswers<T> {
  readonly #answers = new Map<string, { readonly answer: T; readonly untilMs: number }>();

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  get(question: string): T | undefined {
    const known = this.#answers.get(question);
    return known && this.clock.monotonic() < known.untilMs ? known.answer : undefined;
  }

  keep(question: string, answer: T, forMs: number): void {
    if (forMs <= 0 || question.length > QUESTION_LENGTH_MAX) return;
    if (this.#answers.size >= ANSWERS_MAX) this.#answers.clear();
    this.#answers.set(question, { answer, untilMs: this.clock.monotonic() + forMs });
  }
}
