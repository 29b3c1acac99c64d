/** How much CPU is used at the moment, by id: from totals that are looked at again and again. */
import type { Clock } from '../../runtime/process/clock.js';

interface Look {
  readonly atMs: number;
  readonly cpuSeconds: number;
  readonly nanoCores: number | undefined;
}

/** Over less than this, a rate would say little. */
const SPAN_MS = 1_000;

export class CpuRates {
  #looks = new Map<string, Look>();
  #seen = new Map<string, Look>();

  constructor(private readonly clock: Clock) {}

  /** Since the look before; undefined for what wasn't known a second ago. */
  of(id: string, cpuSeconds: number): number | undefined {
    const atMs = this.clock.monotonic();
    const before = this.#looks.get(id);
    const passedMs = before ? atMs - before.atMs : 0;
    const isEarly = before !== undefined && passedMs < SPAN_MS;
    const look = isEarly ? before : { atMs, cpuSeconds, nanoCores: before && rateOf(before, cpuSeconds, passedMs) };
    this.#seen.set(id, look);
    return look.nanoCores;
  }

  /** Those that nobody has asked for since the last time. */
  forgetOthers(): void {
    this.#looks = this.#seen;
    this.#seen = new Map();
  }
}

const rateOf = (before: Look, cpuSeconds: number, passedMs: number): number =>
  Math.max(0, Math.round(((cpuSeconds - before.cpuSeconds) * 1e12) / passedMs));
