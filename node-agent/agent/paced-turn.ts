/**
 * A `Turn` for work that gives way to whoever brings it: while more keeps coming, each turn does a little of what waits, and the more turns bring nothing the more it
 * does. The oldest comes first.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Turn } from '../../runtime/process/turn.js';

const PER_TURN_MIN = 4;
/** Enough to share a commit's fixed cost, and few enough for a turn of some tens of milliseconds. */
const PER_TURN_MAX = 128;
/** Beyond this backlog, whoever brings the work is busy for seconds. Small portions between its turns would cost both a tenth more, so it waits until nothing comes. */
const LONG_BACKLOG = 512;
const QUIET_MS = 200;
/** What never stops coming is done all the same. */
const WAIT_MAX_MS = 10_000;

export class PacedTurn implements Turn {
  #waiting: (() => void)[] = [];
  /** The oldest of those that wait, in reverse: taking from the front of a long list would move all others. */
  #due: (() => void)[] = [];
  #quietTurns = 0;
  #isScheduled = false;
  /** Since when the backlog has been long. */
  #longSinceMs: number | undefined;

  constructor(
    private readonly turn: Turn,
    private readonly clock: Pick<Clock, 'after' | 'monotonic'>,
  ) {}

  afterThisTurn(fn: () => void): void {
    this.#waiting.push(fn);
    this.#quietTurns = 0;
    this.#schedule();
  }

  get #backlog(): number {
    return this.#waiting.length + this.#due.length;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#backlog === 0) return;
    this.#isScheduled = true;
    this.turn.afterThisTurn(() => this.#takeTurn());
  }

  #takeTurn(): void {
    if (this.#givesWay()) {
      this.#quietTurns = 1;
      this.clock.after(QUIET_MS, () => this.turn.afterThisTurn(() => this.#takeTurn()));
      return;
    }
    if (this.#due.length === 0) [this.#due, this.#waiting] = [this.#waiting.toReversed(), []];
    const taken = this.#due.splice(-Math.min(PER_TURN_MAX, PER_TURN_MIN + this.#quietTurns)).toReversed();
    this.#quietTurns++;
    this.#isScheduled = false;
    this.#schedule();
    for (const fn of taken) fn();
  }

  #givesWay(): boolean {
    if (this.#backlog <= LONG_BACKLOG) {
      this.#longSinceMs = undefined;
      return false;
    }
    const nowMs = this.clock.monotonic();
    this.#longSinceMs ??= nowMs;
    return this.#quietTurns === 0 && nowMs - this.#longSinceMs < WAIT_MAX_MS;
  }
}
