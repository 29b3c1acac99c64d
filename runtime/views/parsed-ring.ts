/**
 * Limits which entries keep their parsed object, by count and by age. An entry in the ring retains its whole slab, even
 * after its object has changed or been deleted. Entries expire only while others are added, so an idle
 * ring needs no timer.
 */
import { cache as limits } from '../../schemas/limits.js';
import type { Clock } from '../process/clock.js';

export interface Parsed {
  dropParsed(): void;
}

export class ParsedRing {
  readonly #ring: (Parsed | undefined)[];
  #next = 0;
  /** The number of entries remembered since the last expiry. */
  #recent = 0;
  #nextExpiryMs = 0;

  constructor(
    max: number,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {
    this.#ring = Array.from({ length: max });
  }

  remember(entry: Parsed): void {
    this.#expireIfDue();
    this.#ring[this.#next]?.dropParsed();
    this.#ring[this.#next] = entry;
    this.#next = (this.#next + 1) % this.#ring.length;
    this.#recent++;
  }

  /** Drops the entries that were already held at the last expiry. */
  #expireIfDue(): void {
    const nowMs = this.clock.monotonic();
    if (nowMs < this.#nextExpiryMs) return;
    const { length } = this.#ring;
    for (let i = 0; i < length - this.#recent; i++) {
      const index = (this.#next + i) % length;
      this.#ring[index]?.dropParsed();
      this.#ring[index] = undefined;
    }
    this.#recent = 0;
    this.#nextExpiryMs = nowMs + limits.parsedAgeMs;
  }
}
