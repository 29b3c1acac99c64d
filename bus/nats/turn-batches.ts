/** Collects the items sent to each destination during one event-loop turn, and sends them in batches. */
import type { BusTurn } from '../ports.js';

export class TurnBatches<T> {
  #batches = new Map<string, T[]>();

  constructor(
    private readonly turn: BusTurn,
    private readonly batchMax: number,
    private readonly send: (destination: string, batch: readonly T[]) => void,
  ) {}

  add(destination: string, item: T): void {
    if (this.#batches.size === 0) this.turn.afterThisTurn(() => this.#flush());
    const batch = this.#batches.get(destination);
    if (batch) batch.push(item);
    else this.#batches.set(destination, [item]);
  }

  /** Discards all queued items. */
  clear(): void {
    for (const batch of this.#batches.values()) batch.length = 0;
  }

  #flush(): void {
    const batches = this.#batches;
    this.#batches = new Map();
    for (const [destination, items] of batches) {
      for (let at = 0; at < items.length; at += this.batchMax)
        this.send(destination, items.slice(at, at + this.batchMax));
    }
  }
}

/**
 * Encodes items into messages of at most `bytesMax`, halving any batch that is too large. A single item is returned
 * whatever its size.
 */
export function packMessages<T>(
  items: readonly T[],
  bytesMax: number,
  encode: (items: readonly T[]) => Buffer,
): { readonly items: readonly T[]; readonly bytes: Buffer }[] {
  if (items.length === 0) return [];
  const bytes = encode(items);
  if (items.length === 1 || bytes.length <= bytesMax) return [{ items, bytes }];
  const half = items.length >> 1;
  return [
    ...packMessages(items.slice(0, half), bytesMax, encode),
    ...packMessages(items.slice(half), bytesMax, encode),
  ];
}
