/** Keeps asking one neighbor for its report, and judges whether it is alive. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { NeighborReport } from '../../schemas/sites/neighbors.js';
import type { NeighborAnswer } from './site-network.js';

export const ASK_INTERVAL_MS = 2_000;
/** Attempts are counted instead of seconds, so that a stall of this process loses no neighbor. */
const SILENT_ATTEMPTS = 3;
/** A node that has never answered may be beyond the site's metered link. */
const UNREACHED_INTERVAL_MAX_MS = 600_000;
/** Longer than a restart of the agent. */
const MUTE_AFTER_MS = 60_000;

/** An `unreached` neighbor has never answered. A firewall may be the cause, so nothing follows from its silence. */
export type NeighborState = 'unreached' | 'alive' | 'lost';

export interface NeighborDependencies {
  readonly clock: Clock;
  ask(): Promise<NeighborAnswer>;
  onAnswer(): void;
}

export class Neighbor {
  /** The last report. Undefined before the first, and while the neighbor is lost. */
  report: NeighborReport | undefined;
  /** Whether it has sent a report since this agent started. */
  wasSeen = false;
  /** For at least this long, it has reported that it reaches the control plane. */
  attachedMs = Number.POSITIVE_INFINITY;
  /** The attempts since its last report. */
  #unreported = 0;
  /** The attempts since its last sign of life. */
  #silent = 0;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(
    public state: NeighborState,
    private readonly deps: NeighborDependencies,
  ) {
    this.#askAfter(0);
  }

  /** For at least this long, its agent has sent no report. */
  get unreportedMs(): number {
    return this.#unreported * ASK_INTERVAL_MS;
  }

  /** For at least this long, its pods have been unreachable. */
  get silentMs(): number {
    return this.#silent * ASK_INTERVAL_MS;
  }

  /** Its machine answers, but its agent is down, has other keys or is behind a firewall. */
  get isMute(): boolean {
    return this.state === 'alive' && this.unreportedMs >= MUTE_AFTER_MS;
  }

  /** Called when the neighbor has asked this node, which ends a backoff. */
  noticeRequest(): void {
    if (this.state === 'unreached' && this.#timer) this.#askAfter(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #askAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.deps.clock.after(delayMs, () => void this.#ask());
  }

  async #ask(): Promise<void> {
    const { clock } = this.deps;
    this.#timer = undefined;
    const startedMs = clock.monotonic();
    const answer = await this.deps.ask();
    if (this.#isStopped) return;
    this.#record(answer);
    const backoffMs = this.state === 'unreached' ? Math.min(this.unreportedMs, UNREACHED_INTERVAL_MAX_MS) : 0;
    this.#askAfter(Math.max(0, startedMs + Math.max(ASK_INTERVAL_MS, backoffMs) - clock.monotonic()));
    this.deps.onAnswer();
  }

  #record(answer: NeighborAnswer): void {
    if (typeof answer === 'object') {
      this.wasSeen = true;
      this.attachedMs = answer.isDetached || this.state === 'lost' ? 0 : this.attachedMs + ASK_INTERVAL_MS;
      [this.report, this.state, this.#unreported, this.#silent] = [answer, 'alive', 0, 0];
      return;
    }
    this.#unreported++;
    // Containers outlast a restart of their agent. A lost machine that answers again has probably rebooted without them.
    this.#silent = answer === 'machine' && this.state !== 'lost' ? 0 : this.#silent + 1;
    if (this.state === 'alive' && this.#silent >= SILENT_ATTEMPTS) [this.state, this.report] = ['lost', undefined];
  }
}
