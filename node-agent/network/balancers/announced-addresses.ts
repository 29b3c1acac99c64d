/**
 * Announces the load balancer addresses that the control plane assigns to this node on the local network. Each address
 * is added with a lifetime of a few seconds and renewed after every acknowledged heartbeat. If the machine is
 * partitioned or its agent exits, the kernel therefore removes the address. Until the control plane assigns it to
 * another node, the address's standby holds it if the machine does not answer.
 */
import { networkInterfaces } from 'node:os';
import type { NodeNetworkContext } from '../../../networking/services/frontends.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { INITIAL_POSITION } from '../../../schemas/messages/node-link-feeds.js';
import { podRangesFeed } from '../../../schemas/messages/pod-ranges-feed.js';
import { type ServiceItem, serviceFeed } from '../../../schemas/messages/service-feeds.js';
import { containsIp, parseIp, parseIpRange } from '../../../schemas/go/ip-address.js';
import type { SubscribedFeed } from '../../feeds/subscribed-feed.js';
import type { FeedSubscriptions } from '../../feeds/feed-subscriptions.js';
import { SocketProbes } from '../../healing/socket-probes.js';
import { LeasedAddresses } from '../leased-addresses/leased-addresses.js';
import { AddressConflicts } from './address-conflicts.js';
import { AnnouncerWatch } from './announcer-watch.js';
import { AnnouncingLease } from './announcing-lease.js';
import { DeliveryTests } from './delivery-tests.js';
import { findOtherHolder } from './find-other-holder.js';
import { peerAnswers } from './peer-answers.js';
import { readAnnouncerName } from '../../../migrations/readers/schemas/addresses/announcer-name.js';

export interface AnnouncerDependencies {
  readonly feeds: Pick<FeedSubscriptions, 'subscribe' | 'onAnswered'>;
  readonly location: Pick<NodeNetworkContext, 'node' | 'addresses' | 'controlPlane' | 'onUndelivered' | 'onConflicts'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class AnnouncedAddresses {
  readonly #services: SubscribedFeed<ServiceItem>;
  /** Address → its interface. */
  readonly #held = new Map<string, string>();
  #wanted: ReadonlySet<string> = new Set();
  readonly #lease = new AnnouncingLease();
  #working: Promise<void> = Promise.resolve();
  /** Undefined while the node announces no address. */
  #leased: LeasedAddresses | undefined;
  readonly #deliveryTests: DeliveryTests;
  readonly #conflicts: AddressConflicts;
  readonly #announcers: AnnouncerWatch;

  constructor(private readonly deps: AnnouncerDependencies) {
    this.#deliveryTests = createDeliveryTests(deps);
    const { clock, logger, location } = deps;
    this.#conflicts = new AddressConflicts({
      clock,
      logger,
      probe: findOtherHolder,
      onChange: (all) => location.onConflicts?.(all),
    });
    this.#announcers = new AnnouncerWatch({
      clock: deps.clock,
      probes: new SocketProbes(deps.clock),
      rangeOf: (node) => deps.feeds.subscribe(podRangesFeed).items.get(node),
      isOnLocalNetwork: (address) => deviceOnLink(address) !== undefined,
      onChange: () => this.#work(),
    });
    this.#services = deps.feeds.subscribe(serviceFeed);
    this.#services.onChange(() => this.#work());
    const renew = (sentMs: number) => {
      this.#lease.renew(sentMs);
      this.#work();
    };
    // An address expires sooner than a site's next heartbeat would renew it.
    deps.feeds.onAnswered(renew, () => this.#wanted.size > 0);
  }

  #work(): void {
    this.#working = this.#working
      .then(() => this.#keep())
      .catch((error: Error) =>
        this.deps.logger.warn({ error: error.message }, 'failed to announce load balancer addresses'),
      );
  }

  async #keep(): Promise<void> {
    this.#wanted = this.#findWanted();
    for (const [address, device] of this.#held) {
      if (this.#wanted.has(address)) continue;
      this.#held.delete(address);
      await this.#addresses().releaseAddress({ address, interface: device });
    }
    for (const address of this.#wanted) await this.#hold(address);
    // The other nodes need not be reachable through any other interface.
    const ownDevice = deviceWith(this.deps.location.addresses[0] ?? '');
    void this.#deliveryTests.update([...this.#held].flatMap(([ip, device]) => (device === ownDevice ? ip : [])));
    void this.#conflicts.update(this.#held);
    if (this.#held.size > 0) return;
    this.#leased?.close();
    this.#leased = undefined;
  }

  #addresses(): LeasedAddresses {
    if (this.#leased) return this.#leased;
    const leased = new LeasedAddresses(this.deps);
    void leased.exited.then(() => {
      if (this.#leased === leased) this.#leased = undefined;
    });
    this.#leased = leased;
    return leased;
  }

  /** Returns the addresses that this node announces, or holds as a standby. */
  #findWanted(): ReadonlySet<string> {
    // Items from disk may predate a takeover by another node.
    if (this.#services.position === INITIAL_POSITION) return new Set();
    const wanted = new Set<string>();
    const watched = new Set<string>();
    const own = this.deps.location.node;
    for (const { announcer = '', standby, balancerIPs = [], gatewayIP } of this.#services.items.values()) {
      const node = readAnnouncerName(announcer);
      if (standby === own) watched.add(node);
      if (node === own || (standby === own && this.#announcers.isGone(node)))
        for (const ip of gatewayIP ? [gatewayIP] : balancerIPs) wanted.add(ip);
    }
    this.#announcers.watch(watched);
    return wanted;
  }

  async #hold(address: string): Promise<void> {
    const { endMs, mayAddAddresses } = this.#lease;
    if (!mayAddAddresses && !deviceWith(address)) return;
    const device = this.#held.get(address) ?? deviceWith(address) ?? deviceFor(address, this.deps.location.addresses);
    if (endMs <= this.deps.clock.monotonic() || device === undefined) return;
    if (await this.#addresses().hold({ address, interface: device }, endMs)) this.#held.set(address, device);
  }
}

/** Uses the port of NATS, which the firewalls of control-plane nodes let pass. A single node has neither it nor peers. */
function createDeliveryTests({ feeds, location, clock }: AnnouncerDependencies): DeliveryTests {
  const port = location.controlPlane?.[0]?.port;
  const nodes = port === undefined ? undefined : feeds.subscribe(podRangesFeed);
  const peers = (): string[] => {
    const all = [...(nodes?.items.values() ?? [])];
    const site = all.filter(({ isInOwnSite }) => isInOwnSite); // Its link may be metered.
    return (site.length > 0 ? site : all)
      .sort((a, b) => Number(b.isHub ?? false) - Number(a.isHub ?? false))
      .flatMap(({ machine }) => (machine && !location.addresses.includes(machine) ? machine : []));
  };
  const answers = (peer: string, source?: string) => peerAnswers(peer, port!, source);
  return new DeliveryTests({ clock, peers, answers, onChange: (addresses) => location.onUndelivered?.(addresses) });
}

const interfaces = () =>
  Object.entries(networkInterfaces()).flatMap(([device, list = []]) => list.map((entry) => ({ device, ...entry })));

const deviceWith = (address: string): string | undefined =>
  interfaces().find((entry) => entry.address === address)?.device;

/** Returns the interface whose subnet contains the address. */
function deviceOnLink(address: string): string | undefined {
  const ip = parseIp(address);
  const isOnLink = (cidr: string | null) => {
    const range = cidr === null ? undefined : parseIpRange(cidr);
    return ip !== undefined && range !== undefined && range.bits < 32 && containsIp(range, ip);
  };
  return interfaces().find(({ cidr }) => isOnLink(cidr))?.device;
}

const deviceFor = (address: string, machine: readonly string[]): string | undefined =>
  deviceOnLink(address) ?? interfaces().find((entry) => machine.includes(entry.address))?.device;
