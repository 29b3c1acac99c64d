/**
 * Spreads the first scans of large views over several turns. Each shard of each controller scans its views when it
 * starts, and all of them wait for the same view, so together they would block the host until it loses its lease.
 */
import type { Clock } from '../process/clock.js';
import type { Turn } from '../process/turn.js';

const LARGE_VIEW_ITEMS = 2_048;
const SCANS_MS_PER_TURN = 200;

export class ScanGate {
  /** When the first scan of this turn began. */
  #sinceMs: number | undefined;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly turn: Turn,
  ) {}

  /** Each caller continues in its own callback, so its scan has ended before the next one checks the time. */
  async pass(items: number): Promise<void> {
    if (items < LARGE_VIEW_ITEMS) return;
    do await new Promise<void>((resolve) => this.turn.afterThisTurn(resolve));
    while (this.#sinceMs !== undefined && this.clock.monotonic() - this.#sinceMs >= SCANS_MS_PER_TURN);
    if (this.#sinceMs !== undefined) return;
    this.#sinceMs = this.clock.monotonic();
    this.turn.afterThisTurn(() => (this.#sinceMs = undefined));
  }
}
