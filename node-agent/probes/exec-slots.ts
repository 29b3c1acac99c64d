/**
 * Limits the concurrent exec probes on a node, since each costs dockerd 100 ms of CPU. Pods take turns, so that one
 * with many slow probes cannot starve the others. The queues are bounded by the number of probes.
 */
import type { Clock } from '../../runtime/process/clock.js';

/** A slot is released after this time, so that one hung call cannot block the probes of other containers. */
const HELD_MS_MAX = 15_000;

export class ExecSlots {
  /** By pod, in the order of their turns. */
  readonly #waiting = new Map<string, (() => void)[]>();
  #free: number;

  constructor(
    slots: number,
    private readonly clock: Clock,
  ) {
    this.#free = slots;
  }

  async run<T>(pod: string, work: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.set(pod, [...(this.#waiting.get(pod) ?? []), resolve]));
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
    const [next] = this.#waiting;
    if (!next) return void this.#free++;
    const [pod, queue] = next;
    queue.shift()!();
    this.#waiting.delete(pod);
    if (queue.length > 0) this.#waiting.set(pod, queue);
  }
}
