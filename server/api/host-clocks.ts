/** Compares the times in the hosts' announcements with a gateway's clock. */
import type { Bus, Subscription } from '../../bus/bus.js';
import { hostsSubject } from '../../bus/subjects.js';
import type { Clock } from '../../runtime/process/clock.js';
import { CLOCK_OFFSET_MAX_MS, type HostClockOffset } from '../../schemas/clock-offset.js';
import { type HostMessage, isSupportedHost } from '../../schemas/messages/hosts.js';

/** An announcement that was delayed, for example by a stall of the gateway, looks like a clock that is behind. */
const CONFIRM_MS = 10_000;
/** A host that is silent for this long has stopped, or is reported as unreachable. */
const FORGET_MS = 30_000;

interface Observation {
  readonly offsetMs: number;
  /** When the first and the latest of consecutive announcements with a wrong time arrived, by the monotonic clock. */
  readonly firstMs: number;
  readonly lastMs: number;
}

export class HostClocks {
  readonly #wrong = new Map<string, Observation>();
  readonly #subscription: Subscription;

  constructor(
    bus: Pick<Bus, 'subscribe'>,
    private readonly clock: Pick<Clock, 'now' | 'monotonic'>,
  ) {
    this.#subscription = bus.subscribe(hostsSubject, (message) => this.#observe(message as HostMessage));
  }

  findOffsets(): HostClockOffset[] {
    this.#forgetSilent();
    return [...this.#wrong]
      .map(([host, { offsetMs, firstMs, lastMs }]) => ({ host, offsetMs, forMs: lastMs - firstMs }))
      .filter(({ forMs }) => forMs >= CONFIRM_MS);
  }

  stop(): void {
    this.#subscription.unsubscribe();
  }

  #observe(message: HostMessage): void {
    if (message.kind !== 'announced' || !isSupportedHost(message)) return;
    this.#forgetSilent();
    const { host, timeMs } = message;
    const [offsetMs, lastMs] = [timeMs - this.clock.now(), this.clock.monotonic()];
    if (Math.abs(offsetMs) <= CLOCK_OFFSET_MAX_MS) this.#wrong.delete(host);
    else this.#wrong.set(host, { offsetMs, firstMs: this.#wrong.get(host)?.firstMs ?? lastMs, lastMs });
  }

  #forgetSilent(): void {
    const oldestMs = this.clock.monotonic() - FORGET_MS;
    for (const [host, { lastMs }] of this.#wrong) if (lastMs < oldestMs) this.#wrong.delete(host);
  }
}
