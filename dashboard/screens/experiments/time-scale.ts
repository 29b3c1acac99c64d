/** Maps the times of a record to the width of its timeline. Pure. */
import type { ExperimentRecord } from '../../../schemas/chaos/experiment-record.js';

export interface Extent {
  readonly left: string;
  readonly width: string;
}

/** Their labels fit on a phone. */
const TICKS_MAX = 6;
const TICK_STEPS_MS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800].map((seconds) => seconds * 1_000);

export class TimeScale {
  readonly #lengthMs: number;
  /** As in the command's report, times are shown relative to the start of the faults. */
  readonly #zeroMs: number;

  constructor({ elapsedMs, faultsFromMs = 0, steps }: ExperimentRecord) {
    this.#lengthMs = Math.max(1, elapsedMs, ...steps.map(({ atMs, forMs }) => atMs + forMs));
    this.#zeroMs = faultsFromMs;
  }

  extent(fromMs: number, toMs = this.#lengthMs): Extent {
    const [left, right] = [this.#percent(fromMs), this.#percent(toMs)];
    return { left: `${left}%`, width: `${Math.max(0, right - left)}%` };
  }

  ticks(): { readonly atMs: number; readonly label: string }[] {
    const stepMs = TICK_STEPS_MS.find((ms) => this.#lengthMs / ms < TICKS_MAX);
    if (stepMs === undefined) return [];
    const firstMs = this.#zeroMs % stepMs;
    return Array.from({ length: TICKS_MAX }, (_, index) => firstMs + index * stepMs)
      .filter((atMs) => atMs <= this.#lengthMs)
      .map((atMs) => ({ atMs, label: `${Math.round((atMs - this.#zeroMs) / 1_000)} s` }));
  }

  #percent(timeMs: number): number {
    return Math.min(100, (100 * timeMs) / this.#lengthMs);
  }
}
