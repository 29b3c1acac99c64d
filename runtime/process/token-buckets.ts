/** One token bucket per key, with a bounded number of keys. */
import type { Clock } from './clock.js';

export interface Rate {
  readonly perSecond: number;
  /** The bucket's capacity. */
  readonly burst: number;
}

interface Bucket {
  readonly left: number;
  readonly atMs: number;
}

export class TokenBuckets {
  /** Least recently used first. */
  readonly #buckets = new Map<string, Bucket>();

  constructor(
    private readonly rate: Rate,
    private readonly keysMax: number,
    private readonly clock: Clock,
  ) {}

  /** Takes `count` tokens, or returns false if there are fewer. An evicted key starts again with a full bucket. */
  tryAcquire(key: string, count = 1): boolean {
    const { perSecond, burst } = this.rate;
    const atMs = this.clock.monotonic();
    const before = this.#buckets.get(key) ?? { left: burst, atMs };
    const available = Math.min(burst, before.left + ((atMs - before.atMs) / 1_000) * perSecond);
    const isTaken = available >= count;
    this.#buckets.delete(key);
    this.#buckets.set(key, { left: isTaken ? available - count : available, atMs });
    if (this.#buckets.size > this.keysMax) this.#buckets.delete(this.#buckets.keys().next().value!);
    return isTaken;
  }
}
