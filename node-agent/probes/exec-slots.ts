/**
 * Limits the concurrent exec probes on a node, since each costs dockerd 100 ms of CPU. The queue is FIFO and bounded by
 * the number of probes.
 */
import type { Clock } from '../../runtime/process/clock.js';

/** A slot is released after this time, so that one hung call cannot block the probes of other containers. */
const HELD_MS_MAX = 15_000;

export class ExecSlots {
  readonly #waiting: (() => void)[] = [];
  #free: number;

  constructor(
    slots: number,
    private readonly clock: Clock,
  ) {
    this.#free = slots;
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    let isHeld = true;
    const leave = () => {
      if (isHeld) this.#leave();
      isHeld = false;
    };
    const timer = this.clock.after(HELD_MS_MAX, leave);
    try {
      return await work();
    } finally {
      timer.cancel();
      leave();
    }
  }

  #leave(): void {
    const next = this.#waiting.shift();
    if (next) next();
    else this.#free++;
  }
}
