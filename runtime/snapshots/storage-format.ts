/**
 * The cluster's storage format as this process knows it (schemas/release.ts). The format only rises, and each process
 * notices that on its own, so for a moment some processes use the new format while others still use the old one.
 */
import { release } from '../../schemas/release.js';
import type { Clock, Timer } from '../process/clock.js';

const POLL_EVERY_MS = 1_000;

export class StorageFormat {
  readonly #listeners = new Set<() => void>();
  #current: number;
  #timer: Timer | undefined;
  #isStopped = false;

  /** Reads the format, and then polls it until it is the newest. Rejects if the first read fails. */
  static async follow(read: () => Promise<number>, clock: Clock): Promise<StorageFormat> {
    const format = new StorageFormat(await read());
    format.#poll(read, clock);
    return format;
  }

  constructor(current: number = release.format) {
    this.#current = current;
  }

  atLeast(format: number): boolean {
    return this.#current >= format;
  }

  /** Calls `listener` after the format has risen. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Records that the cluster has reached `format`. An earlier format is ignored. */
  raiseTo(format: number): void {
    if (!(format > this.#current)) return;
    this.#current = format;
    for (const listener of this.#listeners) listener();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #poll(read: () => Promise<number>, clock: Clock): void {
    if (this.#isStopped || this.atLeast(release.format)) return;
    const poll = async (): Promise<void> => {
      // The store reports its own outages, and the next poll tries again.
      const format = await read().catch(() => this.#current);
      if (!this.#isStopped) this.raiseTo(format);
      this.#poll(read, clock);
    };
    this.#timer = clock.after(POLL_EVERY_MS, () => void poll());
  }
}
