/**
 * A TTL cache of responses from another server. Its keys derive from client input, so both the number of entries and
 * the key length are limited.
 */
import type { Clock } from '../process/clock.js';

const ENTRIES_MAX = 8_192;
const KEY_LENGTH_MAX = 10_000;

export class ResponseCache<T> {
  readonly #entries = new Map<string, { readonly answer: T; readonly untilMs: number }>();

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  get(key: string): T | undefined {
    const known = this.#entries.get(key);
    return known && this.clock.monotonic() < known.untilMs ? known.answer : undefined;
  }

  set(key: string, answer: T, forMs: number): void {
    if (forMs <= 0 || key.length > KEY_LENGTH_MAX) return;
    if (this.#entries.size >= ENTRIES_MAX) this.#entries.clear();
    this.#entries.set(key, { answer, untilMs: this.clock.monotonic() + forMs });
  }
}
