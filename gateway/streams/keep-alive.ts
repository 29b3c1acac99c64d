/** Pings an idle client and detects when it is gone. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { streamLimits } from './stream-limits.js';

export interface KeepAlivePeer {
  ping(): void;
  /** While reading is paused, replies cannot be seen. A write to a dead connection still fails. */
  isReading(): boolean;
  onTimeout(): void;
}

export class KeepAlive {
  #unanswered = 0;
  #hasSent = false;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(
    private readonly clock: Clock,
    private readonly peer: KeepAlivePeer,
  ) {
    this.#schedule();
  }

  /** Call whenever anything is received. */
  markReceived(): void {
    this.#unanswered = 0;
    this.#hasSent = false;
  }

  /**
   * Call after sending data. Pings may be queued behind it, so they are not counted until the client is heard from
   * again. Meanwhile, detecting a dead connection is left to TCP.
   */
  markSent(): void {
    this.#hasSent = true;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    this.#timer = this.clock.after(streamLimits.pingMs, () => this.#tick());
  }

  #tick(): void {
    if (this.#isStopped) return;
    if (this.#hasSent || !this.peer.isReading()) this.#unanswered = 0;
    if (this.#unanswered >= streamLimits.pingsUnansweredMax) {
      this.stop();
      this.peer.onTimeout();
      return;
    }
    this.#unanswered++;
    this.peer.ping();
    this.#schedule();
  }
}
