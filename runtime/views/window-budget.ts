/** Limits the change windows of all types in a process, by their total size and by age. */
import { cache as limits } from '../../schemas/limits.js';
import type { Clock } from '../process/clock.js';

export interface BudgetedWindow {
  readonly bytes: number;
  shrinkTo(bytes: number): void;
  /** Drops the changes that it already held this many calls ago. */
  age(sweeps: number): void;
}

const SWEEP_MS = 60_000;
/** The largest window shrinks in steps, so that few changes have to search for it. */
const KEPT_SHARE = 0.9;

export class WindowBudget {
  /** Only the windows that hold changes, so that those of deleted types are forgotten. */
  readonly #windows = new Set<BudgetedWindow>();
  #bytes = 0;
  #isSweepScheduled = false;

  constructor(
    private readonly clock: Clock,
    private readonly bytesMax: number = limits.allWindowsBytesMax,
  ) {}

  /** Beyond the budget, the largest window loses changes, so that a busy type does not evict those of quiet ones. */
  charge(window: BudgetedWindow, bytes: number): void {
    this.#windows.add(window);
    this.#bytes += bytes;
    while (this.#bytes > this.bytesMax) {
      const largest = [...this.#windows].reduce((a, b) => (b.bytes > a.bytes ? b : a));
      largest.shrinkTo(largest.bytes * KEPT_SHARE);
    }
    this.#scheduleSweep();
  }

  refund(window: BudgetedWindow, bytes: number): void {
    this.#bytes -= bytes;
    if (window.bytes === 0) this.#windows.delete(window);
  }

  #scheduleSweep(): void {
    if (this.#isSweepScheduled || this.#windows.size === 0) return;
    this.#isSweepScheduled = true;
    this.clock.after(SWEEP_MS, () => {
      this.#isSweepScheduled = false;
      for (const window of this.#windows) window.age(limits.windowAgeMs / SWEEP_MS);
      this.#scheduleSweep();
    });
  }
}
