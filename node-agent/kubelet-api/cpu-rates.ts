/** Derives current CPU usage, per id, from successive samples of cumulative CPU time. */
import type { Clock } from '../../runtime/process/clock.js';

interface Sample {
  readonly atMs: number;
  readonly cpuSeconds: number;
  readonly nanoCores: number | undefined;
}

/** A rate over a shorter interval would be too noisy. */
const SPAN_MS = 1_000;

export class CpuRates {
  #samples = new Map<string, Sample>();
  #seen = new Map<string, Sample>();

  constructor(private readonly clock: Clock) {}

  /**
   * Returns the rate in nanocores since the previous sample, or undefined if the id was first seen less than a second
   * ago.
   */
  of(id: string, cpuSeconds: number): number | undefined {
    const atMs = this.clock.monotonic();
    const before = this.#samples.get(id);
    const passedMs = before ? atMs - before.atMs : 0;
    const isEarly = before !== undefined && passedMs < SPAN_MS;
    const sample = isEarly ? before : { atMs, cpuSeconds, nanoCores: before && rateOf(before, cpuSeconds, passedMs) };
    this.#seen.set(id, sample);
    return sample.nanoCores;
  }

  /** Drops the ids that have not been sampled since the previous call. */
  forgetOthers(): void {
    this.#samples = this.#seen;
    this.#seen = new Map();
  }
}

const rateOf = (before: Sample, cpuSeconds: number, passedMs: number): number =>
  Math.max(0, Math.round(((cpuSeconds - before.cpuSeconds) * 1e12) / passedMs));
