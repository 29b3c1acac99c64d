/**
 * Enforces a pod's `activeDeadlineSeconds`, which may be set or shortened while the pod runs. Calls `exceeded` once.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';

export class ActiveDeadline {
  #seconds: number | undefined;
  #timer: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly startedAtMs: number,
    private readonly exceeded: () => void,
  ) {}

  /** Sets the deadline to `seconds` after the pod's start time. Idempotent. */
  set(seconds: number | undefined): void {
    if (seconds === this.#seconds) return;
    this.cancel();
    this.#seconds = seconds;
    if (seconds === undefined) return;
    const leftMs = this.startedAtMs + seconds * 1_000 - this.clock.now();
    this.#timer = this.clock.after(Math.max(0, leftMs), this.exceeded);
  }

  cancel(): void {
    this.#timer?.cancel();
  }
}
