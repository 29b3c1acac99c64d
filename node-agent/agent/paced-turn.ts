/**
 * A `Turn` for work that gives way to whoever brings it: while more keeps coming, each turn does one piece of what waits, and the more turns bring nothing the
 * more it does. The oldest comes first, and it never rests while something waits.
 */
import type { Turn } from '../../runtime/process/turn.js';

/** Turns follow each other quickly while the thread waits for the disk. If each raised the pace, the work that they cause would hold up others long after the wait. */
const QUIET_TURNS_PER_PIECE = 16;
/** Enough to share a commit's fixed cost, and few enough for a turn of some tens of milliseconds. */
const PER_TURN_MAX = 128;

export class PacedTurn implements Turn {
  #waiting: (() => void)[] = [];
  /** The oldest of those that wait, in reverse: taking from the front of a long list would move all others. */
  #due: (() => void)[] = [];
  #quietTurns = 0;
  #isScheduled = false;

  constructor(private readonly turn: Turn) {}

  afterThisTurn(fn: () => void): void {
    this.#waiting.push(fn);
    this.#quietTurns = 0;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.length + this.#due.length === 0) return;
    this.#isScheduled = true;
    this.turn.afterThisTurn(() => this.#takeTurn());
  }

  #takeTurn(): void {
    if (this.#due.length === 0) [this.#due, this.#waiting] = [this.#waiting.toReversed(), []];
    const count = Math.min(PER_TURN_MAX, Math.ceil(++this.#quietTurns / QUIET_TURNS_PER_PIECE));
    const taken = this.#due.splice(-count).toReversed();
    this.#isScheduled = false;
    this.#schedule();
    for (const fn of taken) fn();
  }
}
