/**
 * Detects that a control-plane process's connection is dead. The NATS client's own pings count only pongs, which wait
 * behind all unread messages, so a busy process would drop a working connection and then have even more to do.
 */
import type { BusClock, BusTimer } from '../ports.js';
import type { LivenessDependencies } from './liveness.js';

const SILENT_INTERVALS_MAX = 2;

export class Pinger {
  #timer: BusTimer | undefined;

  constructor(
    private readonly clock: BusClock,
    private readonly intervalMs: number,
    private readonly link: Pick<LivenessDependencies, 'receivedBytes' | 'ping' | 'onDead'>,
  ) {}

  /** Starts to watch a new connection. */
  start(): void {
    this.stop();
    this.#ping(0);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #ping(silentIntervals: number): void {
    const { receivedBytes, ping, onDead } = this.link;
    if (silentIntervals === SILENT_INTERVALS_MAX) return onDead();
    const before = receivedBytes();
    ping().catch(() => {}); // The connection was lost, which stops this watch.
    this.#timer = this.clock.after(this.intervalMs, () =>
      this.#ping(receivedBytes() === before ? silentIntervals + 1 : 0),
    );
  }
}
