/** Notices hosts that are too old for this cluster. They accept its storage format, so nothing stops them from joining. */
import type { Bus, Subscription } from '../../bus/bus.js';
import { hostsSubject } from '../../bus/subjects.js';
import type { Clock } from '../../runtime/process/clock.js';
import { type HostMessage, isSupportedHost, type UnsupportedHost } from '../../schemas/messages/hosts.js';

/** A host that is silent for this long has stopped, or is reported as unreachable. */
const FORGET_MS = 10_000;

export class UnsupportedHosts {
  /** By host: when it was first and last heard, by the monotonic clock. */
  readonly #heard = new Map<string, { readonly firstMs: number; readonly lastMs: number }>();
  readonly #subscription: Subscription;

  constructor(
    bus: Pick<Bus, 'subscribe'>,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {
    this.#subscription = bus.subscribe(hostsSubject, (message) => this.#observe(message as HostMessage));
  }

  list(): UnsupportedHost[] {
    this.#forgetSilent();
    return [...this.#heard].map(([host, { firstMs }]) => ({ host, forMs: this.clock.monotonic() - firstMs }));
  }

  stop(): void {
    this.#subscription.unsubscribe();
  }

  #observe(message: HostMessage): void {
    if (message.kind !== 'announced') return;
    if (isSupportedHost(message)) return void this.#heard.delete(message.host);
    this.#forgetSilent();
    const lastMs = this.clock.monotonic();
    this.#heard.set(message.host, { firstMs: this.#heard.get(message.host)?.firstMs ?? lastMs, lastMs });
  }

  #forgetSilent(): void {
    const oldestMs = this.clock.monotonic() - FORGET_MS;
    for (const [host, { lastMs }] of this.#heard) if (lastMs < oldestMs) this.#heard.delete(host);
  }
}
