/** Exponential backoff: each delay is twice the previous one, up to a maximum. */

/** The delay after `retries` earlier retries, so `firstMs` for 0. */
export function backOffMs(retries: number, firstMs: number, maxMs: number): number {
  return Math.min(maxMs, firstMs * 2 ** retries);
}

/** A random delay between half of `ms` and `ms`, so that clients that failed together do not retry together. */
export function withJitter(ms: number, random: { next(): number }): number {
  return ms * (0.5 + random.next() / 2);
}

/** Counts the retries of one operation. */
export class BackOff {
  #retries = 0;

  constructor(
    private readonly firstMs: number,
    private readonly maxMs: number,
  ) {}

  /** The delay that `next` will return. */
  get delayMs(): number {
    return backOffMs(this.#retries, this.firstMs, this.maxMs);
  }

  /** Returns the current delay and doubles the following one. */
  next(): number {
    const { delayMs } = this;
    this.#retries++;
    return delayMs;
  }

  reset(): void {
    this.#retries = 0;
  }
}
