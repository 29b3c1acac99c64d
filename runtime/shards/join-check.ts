/**
 * Checks that the hosts on the bus are those of this host's store. With two stores, both sides would answer requests
 * for the same shards, and acknowledge writes that the other never sees. With two buses, this host could win all shards.
 */
import type { Bus, Subscription } from '../../bus/bus.js';
import { hostsSubject } from '../../bus/subjects.js';
import { hosts as limits } from '../../schemas/limits.js';
import type { HostAnnouncement, HostMessage } from '../../schemas/messages/hosts.js';
import { type Clock, sleep } from '../process/clock.js';
import { hostOf } from '../snapshots/incarnation.js';
import { StoreUnusableError } from '../snapshots/snapshot-store.js';
import type { HostLeases } from './host-leases.js';

/** Every running host announces itself within this time. */
const LISTEN_MS = limits.renewIntervalMs + limits.leaseCheckIntervalMs;
/** A host of this store whose lease has expired, or was lost in a failover, has a new one or is silent after this time. */
const FOREIGN_AFTER_MS = 2 * limits.leaseTtlMs;

export class JoinCheck {
  readonly #heard = new Map<string, HostAnnouncement>();
  readonly #subscription: Subscription;
  readonly #startedMs: number;
  #heardMs = 0;

  /** It listens from now on, so that the wait overlaps with the rest of the host's start. */
  constructor(
    private readonly bus: Pick<Bus, 'subscribe' | 'roundTrip'>,
    private readonly clock: Clock,
  ) {
    this.#startedMs = clock.monotonic();
    this.#subscription = bus.subscribe(hostsSubject, (received) => {
      const message = received as HostMessage;
      if (message.kind !== 'announced') return;
      this.#heard.set(message.host, message);
      this.#heardMs = clock.monotonic();
    });
  }

  /**
   * Waits for as long as other hosts hold leases, but none is heard. `onWait` is called once, when they are too long
   * alive to be hosts that have just died.
   */
  async waitForHosts(
    name: string,
    leases: Pick<HostLeases, 'listLive' | 'listDisconnected'>,
    onWait: (hosts: readonly string[]) => void,
  ): Promise<void> {
    let reportAtMs = this.clock.monotonic() + FOREIGN_AFTER_MS;
    while (this.#heard.size === 0) {
      // A host without a bus keeps its lease until a connected one has joined.
      const [live, disconnected] = await Promise.all([leases.listLive(), leases.listDisconnected()]);
      const others = live.filter((one) => hostOf(one) !== name && !disconnected.includes(one)).map(hostOf);
      if (others.length === 0) return;
      if (this.clock.monotonic() >= reportAtMs) {
        reportAtMs = Number.POSITIVE_INFINITY;
        onWait(others);
      }
      await sleep(this.clock, limits.leaseCheckIntervalMs);
    }
  }

  /** Returns the announcements of this store's hosts. Throws StoreUnusableError if only other hosts are heard. */
  async findPeers(leases: Pick<HostLeases, 'listLive'>): Promise<HostAnnouncement[]> {
    // The caller checks each host's version, so it is not enough to have heard one of them.
    const isUnheard = (incarnation: string): boolean => !this.#heard.has(hostOf(incarnation));
    if (this.#heard.size === 0 || (await leases.listLive()).some(isUnheard))
      await this.#listenUntil(this.#startedMs + LISTEN_MS);
    if (this.#heard.size === 0) return [];
    const foreignFromMs = this.clock.monotonic() + FOREIGN_AFTER_MS;
    // A busy host misses announcements, so only a long silence shows that it has stopped.
    while (this.clock.monotonic() - this.#heardMs < FOREIGN_AFTER_MS) {
      const [heard, heardMs] = [[...this.#heard.values()], this.#heardMs];
      const live = await leases.listLive();
      const peers = heard.filter(({ incarnation }) => live.includes(incarnation));
      if (peers.length > 0) return peers;
      if (heardMs > foreignFromMs)
        throw new StoreUnusableError(
          `host ${heard[0]!.host} of this cluster runs on the same NATS, but uses another store: give all hosts the same --store, or choose another --cluster`,
        );
      await this.#listenUntil(this.clock.monotonic() + LISTEN_MS);
    }
    return [];
  }

  stop(): void {
    this.#subscription.unsubscribe();
  }

  async #listenUntil(endMs: number): Promise<void> {
    await sleep(this.clock, Math.max(0, endMs - this.clock.monotonic()));
    // After a busy start, announcements may still wait in the socket.
    await this.bus.roundTrip(limits.echoMaxMs).catch(() => {});
  }
}
