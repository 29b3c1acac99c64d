/**
 * Limits the concurrent exec probes on a node, since each costs dockerd 100 ms of CPU. Namespaces take turns, and so do
 * the pods of each, so that many slow probes cannot starve the others. The queues are bounded by the number of probes.
 */
import type { Clock } from '../../runtime/process/clock.js';
import { FairLimiter } from '../../runtime/process/fair-limiter.js';

/** A slot is released after this time, so that one hung call cannot block the probes of other containers. */
const HELD_MS_MAX = 15_000;

export class ExecSlots {
  readonly #limiter: FairLimiter;

  /** As many slots again are reserved for namespaces that have none. */
  constructor(
    slots: number,
    private readonly clock: Clock,
  ) {
    this.#limiter = new FairLimiter(slots, slots);
  }

  async run<T>(namespace: string, pod: string, work: () => Promise<T>): Promise<T> {
    const release = await this.#limiter.acquire(namespace, pod);
    const timer = this.clock.after(HELD_MS_MAX, release);
    try {
      return await work();
    } finally {
      timer.cancel();
      release();
    }
  }
}
