/**
 * A `Turn` for work that gives way to whoever brings it: while more keeps coming, each turn does a little of what waits, and the more turns bring nothing the more it
 * does. The oldest comes first, and it never rests while something waits.
 */
import type { Turn } from '../../runtime/process/turn.js';

const PER_TURN_MIN = 4;
/**
 * Beyond this backlog, whoever brings the work is busy for seconds, and turns that pass while it waits for the disk must not raise the pace much. Such small portions cost
 * a tenth more, which a short backlog isn't worth.
 */
const LONG_BACKLOG = 1_024;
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
    const isLong = this.#waiting.length + this.#due.length > LONG_BACKLOG;
    const pace = isLong ? 1 + Math.floor(this.#quietTurns / QUIET_TURNS_PER_PIECE) : PER_TURN_MIN + this.#quietTurns;
    const taken = this.#due.splice(-Math.min(PER_TURN_MAX, pace)).toReversed();
    this.#quietTurns++;
    this.#isScheduled = false;
    this.#schedule();
    for (const fn of taken) fn();
  }
}
