/** Runs long computations in short slices, so that the thread keeps serving other requests. */
import type { Clock } from './clock.js';
import type { Turn } from './turn.js';

/** A computation that yields wherever it may be paused, which must be at least every millisecond or so. */
export type Sliced<T> = Generator<void, T, void>;

/** A request takes several turns, and waits for one slice in each. */
const SLICE_MS = 4;

/** For loops with cheap steps, where reading the clock would cost more than the step. */
export const isPausePoint = (index: number): boolean => index % 1024 === 1023;

/** All computations share one slice per turn and alternate step by step, so their number does not affect other requests. */
export class Slicer {
  /** Each function runs one step, and returns whether its computation has finished. */
  readonly #queue: (() => boolean)[] = [];

  constructor(
    private readonly clock: Clock,
    private readonly turn: Turn,
    private readonly sliceMs = SLICE_MS,
  ) {}

  /** Rejects with the computation's error, or with the signal's reason. */
  run<T>(work: Sliced<T>, signal?: AbortSignal): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const runStep = (): boolean => {
      try {
        signal?.throwIfAborted();
        const step = work.next();
        if (!step.done) return false;
        resolve(step.value);
      } catch (error) {
        reject(error);
      }
      return true;
    };
    if (this.#queue.push(runStep) === 1) this.#schedule();
    return promise;
  }

  #schedule(): void {
    this.turn.afterThisTurn(() => {
      const endMs = this.clock.monotonic() + this.sliceMs;
      do {
        const runStep = this.#queue[0]!;
        if (!runStep()) this.#queue.push(runStep);
        this.#queue.shift();
      } while (this.#queue.length > 0 && this.clock.monotonic() < endMs);
      if (this.#queue.length > 0) this.#schedule();
    });
  }
}
