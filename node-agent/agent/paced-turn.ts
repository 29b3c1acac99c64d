/**
 * A `Turn` for work that gives way to whoever brings it: while more keeps coming, each turn does a little of what waits, and with each turn that brings nothing it does
 * more. The oldest comes first, and it never rests while something waits.
 */
import type { Turn } from '../../runtime/process/turn.js';

const PER_TURN_MIN = 4;
/** Enough to share a commit's fixed cost, and few enough for a turn of some tens of milliseconds. */
const PER_TURN_MAX = 128;

export class PacedTurn implements Turn {
  #waiting: (() => void)[] = [];
  /** The oldest of those that wait, in reverse: taking from the front of a long list would move all others. */
  #due: (() => void)[] = [];
  #perTurn = PER_TURN_MIN;
  #isScheduled = false;

  constructor(private readonly turn: Turn) {}

  afterThisTurn(fn: () => void): void {
    this.#waiting.push(fn);
    this.#perTurn = PER_TURN_MIN;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length + this.#due.length === 0) return;
    this.#isScheduled = true;
    this.turn.afterThisTurn(() => this.#takeTurn());
  }

  #takeTurn(): void {
    if (this.#due.length === 0) [this.#due, this.#waiting] = [this.#waiting.toReversed(), []];
    const taken = this.#due.splice(-this.#perTurn).toReversed();
    this.#perTurn = Math.min(PER_TURN_MAX, this.#perTurn + 1);
    this.#isScheduled = false;
    this.#schedule();
    for (const fn of taken) fn();
  }
}
