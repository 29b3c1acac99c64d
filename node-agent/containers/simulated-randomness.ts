/** Random start and stop delays and start failures of simulated containers. */
import type { Random } from '../../runtime/process/random.js';

/** Milliseconds. A range is sampled uniformly. */
export type Delay = number | { readonly minMs: number; readonly maxMs: number };

export interface SimulatedRandomnessOptions {
  /** Sampled for each container. A pod's annotations take precedence. */
  readonly startDelayMs?: Delay;
  readonly stopDelayMs?: Delay;
  /** The fraction of starts (0 to 1) after which the container exits immediately with code 1. */
  readonly failureRate?: number;
  /**
   * The source of random numbers in [0, 1). The same sequence gives the same behavior. Defaults to the `Random` port.
   */
  readonly draw?: () => number;
}

export class SimulatedRandomness {
  readonly #draw: () => number;

  constructor(
    private readonly options: SimulatedRandomnessOptions,
    random: Random,
  ) {
    this.#draw = options.draw ?? (() => random.next());
  }

  startDelayMs(): number {
    return this.#drawn(this.options.startDelayMs);
  }

  stopDelayMs(): number {
    return this.#drawn(this.options.stopDelayMs);
  }

  fails(): boolean {
    const { failureRate = 0 } = this.options;
    return failureRate > 0 && this.#draw() < failureRate;
  }

  #drawn(delay: Delay = 0): number {
    if (typeof delay === 'number') return delay;
    return delay.minMs + this.#draw() * (delay.maxMs - delay.minMs);
  }
}
