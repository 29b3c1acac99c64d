import type { Clock, Timer } from '../../../../../runtime/process/clock.js';

/** Calls `onIdle` once there has been no `touch` for between one and two periods. */
export class IdleTimer {
  #isTouched = true;
  #timer: Timer | undefined;

  constructor(clock: Clock, periodMs: number, onIdle: () => void) {
    const check = () => {
      if (!this.#isTouched) return onIdle();
      this.#isTouched = false;
      this.#timer = clock.after(periodMs, check);
    };
    check();
  }

  touch(): void {
    this.#isTouched = true;
  }

  cancel(): void {
    this.#timer?.cancel();
  }
}
