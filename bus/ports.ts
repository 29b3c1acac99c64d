/**
 * The clock, randomness and event-loop ports that a bus needs. They are declared here because bus/ may not import
 * runtime/. SystemClock, SystemRandom and SystemTurn in runtime/process implement them.
 */

export interface BusTimer {
  cancel(): void;
}

export interface BusClock {
  /** Monotonic time in milliseconds. */
  monotonic(): number;
  /** Runs `fn` once, `ms` from now. */
  after(ms: number, fn: () => void): BusTimer;
}

export interface BusTurn {
  afterThisTurn(fn: () => void): void;
}

export interface BusRandom {
  /** Returns a number in [0, 1). */
  next(): number;
  bytes(count: number): Uint8Array;
}
