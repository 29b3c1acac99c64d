/**
 * Tracks the position that a feed's readers should have. A reader that reports another position has missed a message,
 * unless its report crossed a difference that was just sent.
 */
import type { Clock } from '../../../runtime/process/clock.js';

/** How long a difference may be in flight while heartbeats still report the previous position. */
const IN_FLIGHT_MS = 1_000;

export class FeedPosition<Position extends string | number> {
  #current: Position | undefined;
  #former: Position | undefined;
  #formerUntilMs = 0;

  constructor(private readonly clock: Clock) {}

  /** Undefined until something has been sent. */
  get current(): Position | undefined {
    return this.#current;
  }

  /** Records that a snapshot was sent. */
  begin(position: Position): void {
    this.#current = position;
  }

  /** Records that a difference from the current position to this one was sent. */
  move(position: Position): void {
    this.#former = this.#current;
    this.#formerUntilMs = this.clock.monotonic() + IN_FLIGHT_MS;
    this.#current = position;
  }

  hasGapAt(reader: Position): boolean {
    const isInFlight = reader === this.#former && this.clock.monotonic() < this.#formerUntilMs;
    return reader !== this.#current && !isInFlight;
  }
}
