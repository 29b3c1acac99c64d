/** Computes rates of counters from the sample of the previous request, or else from two samples. */
import { type Clock, sleep } from '../../runtime/process/clock.js';

type Counters = ReadonlyMap<string, number>;

/** A shorter window would make the rate erratic. */
const WINDOW_MS_MIN = 2_000;
/** Autoscalers ask every 15 s, so an older sample belongs to one that no longer exists. */
const WINDOW_MS_MAX = 60_000;

export class CounterRates {
  readonly #samples = new Map<string, { readonly atMs: number; readonly counters: Counters }>();

  constructor(private readonly clock: Clock) {}

  /** Returns the summed increase per second. `current` was just read; `read` reads again, and may throw. */
  async of(key: string, current: Counters, read: () => Promise<Counters>): Promise<number> {
    let after = { atMs: this.clock.monotonic(), counters: current };
    const before = this.#samples.get(key) ?? after;
    const missingMs = before.atMs + WINDOW_MS_MIN - after.atMs;
    if (missingMs > 0) {
      await sleep(this.clock, missingMs);
      const counters = await read();
      after = { atMs: this.clock.monotonic(), counters };
    }
    this.#samples.set(key, after);
    this.clock.after(WINDOW_MS_MAX, () => void (this.#samples.get(key) === after && this.#samples.delete(key)));
    let increase = 0;
    for (const [series, value] of after.counters) {
      const earlier = before.counters.get(series) ?? 0;
      increase += value >= earlier ? value - earlier : value; // A counter that fell was reset.
    }
    return (increase * 1_000) / (after.atMs - before.atMs);
  }
}
