/**
 * Checks that a host is connected to the bus and keeps up with it, by making repeated round trips to the server. The
 * reply queues behind all messages that the host has yet to read, so a round trip also measures their delay.
 */
import type { Bus } from '../../bus/bus.js';
import { hosts as limits } from '../../schemas/limits.js';
import type { Clock } from '../process/clock.js';

/** One slow probe may be a garbage collection or a burst. */
const SLOW_PROBES_MIN = 2;

export class BusProbe {
  /** When the last successful probe was sent, or other data was last found to have arrived. */
  #heardMs = Number.NEGATIVE_INFINITY;
  #receivedBytes = 0;
  #finishedMs = Number.POSITIVE_INFINITY;
  #slowProbes = 0;
  #isProbing = false;

  constructor(
    private readonly bus: Pick<Bus, 'roundTrip' | 'traffic'>,
    private readonly clock: Clock,
  ) {}

  /** Whether nothing has arrived recently. A busy host's probes time out, but it still receives other data. */
  isDisconnected(): boolean {
    const nowMs = this.clock.monotonic();
    const receivedBytes = this.bus.traffic?.()?.receivedBytes ?? 0;
    if (receivedBytes !== this.#receivedBytes && this.#slowProbes > 0) this.#heardMs = nowMs;
    this.#receivedBytes = receivedBytes;
    return nowMs - this.#heardMs > limits.echoMaxMs;
  }

  /** Whether messages keep waiting for this host for longer than `queueDelayMaxMs`. */
  get isBehind(): boolean {
    return this.#slowProbes >= SLOW_PROBES_MIN;
  }

  /** Sends a probe unless one is in flight. Call it once per renewal interval. Never rejects. */
  async probe(): Promise<void> {
    if (this.#isProbing) return;
    this.#isProbing = true;
    const sentMs = this.clock.monotonic();
    // A blocked event loop delays the start of a probe as much as any message.
    const dueMs = Math.min(sentMs, this.#finishedMs + limits.renewIntervalMs);
    try {
      await this.bus.roundTrip(limits.echoMaxMs);
      this.#heardMs = Math.max(this.#heardMs, sentMs);
    } catch {
      // A failure only needs to leave the time of the last success unchanged.
    }
    this.#isProbing = false;
    this.#finishedMs = this.clock.monotonic();
    this.#slowProbes = this.#finishedMs - dueMs > limits.queueDelayMaxMs ? this.#slowProbes + 1 : 0;
  }
}
