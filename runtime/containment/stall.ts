/**
 * Judges one turn of the event loop that has not ended, from samples of the work in hand. Only CPU time counts, which
 * a busy or sleeping machine does not add to. Pure.
 */
import type { Work } from './work.js';

export interface Sample {
  readonly work: Work | undefined;
  /** The main thread's CPU time in user mode. Swapping would add to its time in the kernel. */
  readonly cpuMs: number;
  readonly heapBytes: number;
  readonly heapLimitBytes: number;
}

/**
 * - `suspect`: if the process dies before the turn ends, the sample's work caused it.
 * - `stalled`: the sample's work has exceeded its limit.
 * - `hung`: no single work has, but the turn is unlikely to end.
 */
export type Judgement = 'busy' | 'suspect' | 'stalled' | 'hung';

/** A virtual machine that was paused may charge the whole pause to the thread that was running. */
const SAMPLE_MS_MAX = 1_000;
const SUSPECT_SHARE = 0.2;
const SUSPECT_BYTES = 64 * 1_048_576;
/** Loading a large cluster takes long turns, and would take them again after a restart. */
export const HUNG_FACTOR = 30;

export class Stall {
  readonly #usages = new Map<Work, { cpuMs: number; grownBytes: number }>();
  #previousCpuMs: number | undefined;
  #previousHeapBytes = 0;
  #totalMs = 0;

  constructor(private readonly limitMs: number) {}

  judge({ work, cpuMs, heapBytes, heapLimitBytes }: Sample): Judgement {
    const usedMs = Math.min(cpuMs - (this.#previousCpuMs ?? cpuMs), SAMPLE_MS_MAX);
    const addedBytes = heapBytes - this.#previousHeapBytes;
    this.#previousCpuMs = cpuMs;
    this.#previousHeapBytes = heapBytes;
    this.#totalMs += usedMs;
    if (this.#totalMs >= HUNG_FACTOR * this.limitMs) return 'hung';
    const usage = work && this.#usages.get(work);
    if (!usage) {
      // The time before its first sample may have been another's.
      if (work) this.#usages.set(work, { cpuMs: 0, grownBytes: 0 });
      return 'busy';
    }
    usage.cpuMs += usedMs;
    const grownBytes = (usage.grownBytes += addedBytes);
    if (usage.cpuMs >= this.limitMs || grownBytes >= heapLimitBytes / 2) return 'stalled';
    return usage.cpuMs >= SUSPECT_SHARE * this.limitMs || grownBytes >= SUSPECT_BYTES ? 'suspect' : 'busy';
  }
}
