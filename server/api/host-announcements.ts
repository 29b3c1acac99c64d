/** Tells whether a gateway hears the hosts. Its NATS server may be up, but cut off from some or all other servers. */
import type { Bus, Subscription } from '../../bus/bus.js';
import { hostsSubject } from '../../bus/subjects.js';
import type { Clock } from '../../runtime/process/clock.js';
import { hosts as limits } from '../../schemas/limits.js';
import type { HostMessage } from '../../schemas/messages/hosts.js';

/** Hosts announce themselves twice a second, unless they stall. */
const SILENCE_MAX_MS = 2 * limits.stallMaxMs;
/** No stalled host keeps its lease for this long. */
const OWNER_SILENCE_MAX_MS = limits.stallMaxMs + limits.cpuWaitMaxMs + 2 * limits.leaseTtlMs;
const CHECK_ROUTES = 'over NATS: check the routes between the NATS servers';

export class HostAnnouncements {
  readonly #subscription: Subscription;
  #heardMs: number;
  readonly #startedMs: number;
  #limited: { readonly host: string; readonly atMs: number } | undefined;
  /** By host: when it was last heard, unless that is too long ago. A host announces itself before it claims shards. */
  readonly #heardMsByHost = new Map<string, number>();

  constructor(
    bus: Pick<Bus, 'subscribe'>,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {
    this.#heardMs = this.#startedMs = clock.monotonic();
    this.#subscription = bus.subscribe(hostsSubject, (received) => {
      const message = received as HostMessage;
      this.#heardMs = clock.monotonic();
      for (const [host, atMs] of this.#heardMsByHost)
        if (this.#heardMs - atMs > OWNER_SILENCE_MAX_MS) this.#heardMsByHost.delete(host);
      this.#heardMsByHost.set(message.host, this.#heardMs);
      if (message.kind === 'announced' && message.lacksSubscriptions)
        this.#limited = { host: message.host, atMs: this.#heardMs };
    });
  }

  get failure(): string | undefined {
    if (this.#limited && this.clock.monotonic() - this.#limited.atMs < limits.leaseTtlMs)
      return `NATS refuses subscriptions of host ${this.#limited.host}: raise or remove its max_subscriptions`;
    const isSilent = this.clock.monotonic() - this.#heardMs > SILENCE_MAX_MS;
    return isSilent ? `no host can be reached ${CHECK_ROUTES}` : undefined;
  }

  /** `owners` are hosts with a lease and shards. Requests for the shards of one that is not heard fail. */
  findUnheard(owners: readonly string[]): string | undefined {
    const oldestMs = this.clock.monotonic() - OWNER_SILENCE_MAX_MS;
    const unheard = owners.find((host) => (this.#heardMsByHost.get(host) ?? this.#startedMs) < oldestMs);
    return unheard && `host ${unheard} cannot be reached ${CHECK_ROUTES}`;
  }

  stop(): void {
    this.#subscription.unsubscribe();
  }
}
