/** Tells whether a gateway's side of the bus has a host. Its NATS server may be up, but cut off from the other servers. */
import type { Bus, Subscription } from '../../bus/bus.js';
import { hostsSubject } from '../../bus/subjects.js';
import type { Clock } from '../../runtime/process/clock.js';
import { hosts as limits } from '../../schemas/limits.js';

/** Hosts announce themselves twice a second, unless they stall. */
const SILENCE_MAX_MS = 2 * limits.stallMaxMs;

export class HostAnnouncements {
  readonly #subscription: Subscription;
  #heardMs: number;

  constructor(
    bus: Pick<Bus, 'subscribe'>,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {
    this.#heardMs = clock.monotonic();
    this.#subscription = bus.subscribe(hostsSubject, () => {
      this.#heardMs = clock.monotonic();
    });
  }

  get failure(): string | undefined {
    const isSilent = this.clock.monotonic() - this.#heardMs > SILENCE_MAX_MS;
    return isSilent ? 'no host can be reached over NATS: check the routes between the NATS servers' : undefined;
  }

  stop(): void {
    this.#subscription.unsubscribe();
  }
}
