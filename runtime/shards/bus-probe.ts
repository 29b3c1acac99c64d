/** Checks that a host is connected to the bus, by making repeated round trips to the server. */
import type { Bus } from '../../bus/bus.js';
import { hosts as limits } from '../../schemas/limits.js';
import type { Clock } from '../process/clock.js';

export class BusProbe {
  /** When the last successful probe was sent. */
  #lastSuccessMs = Number.NEGATIVE_INFINITY;
  #isProbing = false;

  constructor(
    private readonly bus: Pick<Bus, 'roundTrip'>,
    private readonly clock: Clock,
  ) {}

  /** Whether no probe has succeeded recently. Also true before the first one. */
  get isDisconnected(): boolean {
    return this.clock.monotonic() - this.#lastSuccessMs > limits.echoMaxMs;
  }

  /** Sends a probe unless one is in flight. Never rejects. */
  async probe(): Promise<void> {
    if (this.#isProbing) return;
    this.#isProbing = true;
    const sentMs = this.clock.monotonic();
    try {
      await this.bus.roundTrip(limits.echoMaxMs);
      this.#lastSuccessMs = sentMs;
    } catch {
      // A failure only needs to leave the time of the last success unchanged.
    } finally {
      this.#isProbing = false;
    }
  }
}
