/** Counts the members that a change has reached. Changes are made one at a time. */
const DEADLINE_MS = 300_000;

/** The same in all processes of the machine. */
export const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

export interface Arrived {
  readonly count: number;
  /** When the last one arrived, by `monotonicMs`. */
  readonly lastMs: number;
}

export class Arrivals {
  #arrived: Arrived = { count: 0, lastMs: 0 };
  #wake = () => {};

  record(): void {
    this.#arrived = { count: this.#arrived.count + 1, lastMs: monotonicMs() };
    this.#wake();
  }

  /** Waits for at least `count` arrivals, and starts counting again. Rejects after a deadline. */
  async take(count: number): Promise<Arrived> {
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(
        () => reject(new Error(`the change has reached ${this.#arrived.count} of ${count} members`)),
        DEADLINE_MS,
      );
      this.#wake = () => this.#arrived.count >= count && resolve(clearTimeout(timer));
      this.#wake();
    });
    const arrived = this.#arrived;
    this.#arrived = { count: 0, lastMs: 0 };
    return arrived;
  }
}
