/** Schedules the heartbeats of the nodes in one process. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import { withJitter } from '../../schemas/back-off.js';
import { agentLimits } from '../agent-limits.js';

export interface HeartbeatSchedule {
  /** Calls `beat` every heartbeat interval until cancelled. */
  add(beat: () => void): Timer;
}

/** Uses a separate timer for each node. */
export class OwnHeartbeat implements HeartbeatSchedule {
  constructor(
    private readonly clock: Clock,
    private readonly random: Random,
  ) {}

  add(beat: () => void): Timer {
    let timer = this.clock.after(withJitter(agentLimits.heartbeatMs, this.random), again.bind(this));
    function again(this: OwnHeartbeat): void {
      timer = this.clock.after(agentLimits.heartbeatMs, again.bind(this));
      beat();
    }
    return { cancel: () => timer.cancel() };
  }
}

const SPOKES = 50;

/**
 * Uses one timer wheel for any number of nodes and spreads them over the interval. The timer runs only while there are
 * members.
 */
export class SharedHeartbeat implements HeartbeatSchedule {
  readonly #spokes: Set<() => void>[] = Array.from({ length: SPOKES }, () => new Set());
  #members = 0;
  #next = 0;
  #at = 0;
  #timer: Timer | undefined;

  constructor(private readonly clock: Clock) {}

  add(beat: () => void): Timer {
    const spoke = this.#spokes[this.#next++ % SPOKES]!;
    spoke.add(beat);
    this.#members++;
    if (!this.#timer) this.#scheduleTick();
    return {
      cancel: () => {
        if (!spoke.delete(beat)) return;
        this.#members--;
        if (this.#members > 0) return;
        this.#timer?.cancel();
        this.#timer = undefined;
      },
    };
  }

  #scheduleTick(): void {
    this.#timer = this.clock.after(agentLimits.heartbeatMs / SPOKES, () => {
      this.#scheduleTick();
      for (const beat of this.#spokes[this.#at++ % SPOKES]!) beat();
    });
  }
}
