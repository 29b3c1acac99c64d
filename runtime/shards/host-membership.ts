/**
 * A host's membership in the cluster (docs/concepts/protocol.md, Ownership). The host renews its lease and tracks the
 * leases of the others. It must not act once its last renewal is older than the lease TTL by its own monotonic clock.
 * An expired lease is never revived; the host continues as a new incarnation. While the main thread is too busy to
 * renew in time, the lease thread does (shared-lease.ts).
 *
 * A host that is cut off from the bus releases its lease if another host is still connected, because requests to its
 * shards would only time out. If all hosts are cut off, the bus itself is down and moving shards would not help. The
 * same applies to a host that is cut off from one of several store servers, or on the losing side of a split bus.
 */
import type { Bus, Subscription } from '../../bus/bus.js';
import { hostsSubject } from '../../bus/subjects.js';
import { KUBERNETES_MINOR } from '../../schemas/kubernetes-version.js';
import { hosts as limits } from '../../schemas/limits.js';
import type { HostAnnouncement, HostMessage } from '../../schemas/messages/hosts.js';
import { release } from '../../schemas/release.js';
import type { Clock, Timer } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { Random } from '../process/random.js';
import { hostOf } from '../snapshots/incarnation.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';
import { BusPartition } from './bus-partition.js';
import { BusProbe } from './bus-probe.js';
import { type HostLeases, formatIncarnation } from './host-leases.js';
import { type LeaseThread, SharedLease } from './shared-lease.js';

export interface HostMembershipDependencies {
  readonly leases: HostLeases;
  readonly leaseThread: LeaseThread;
  readonly bus: Bus;
  readonly store?: Pick<SnapshotStore, 'unreachableServers'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The host's name, which is stable across restarts and ranks it for shards. */
  readonly host: string;
  readonly settings?: HostAnnouncement['settings'];
  readonly lacksSubscriptions?: (() => boolean) | undefined;
}

export class HostMembership {
  #incarnation = '';
  #lease: SharedLease | undefined;
  #incarnations: readonly string[] = [];
  #liveHosts: ReadonlySet<string> = new Set();
  /** By host: when its lease or its announcement was last seen. */
  readonly #seenMs = new Map<string, number>();
  readonly #announced = new Map<string, HostAnnouncement & { readonly atMs: number }>();
  /** By host: its last announcement, which is kept for as long as it holds a lease. */
  readonly #peers = new Map<string, HostAnnouncement>();
  readonly #onLeaseLost: (() => void)[] = [];
  readonly #onRound: (() => void)[] = [];
  readonly #onStoreRecovered: (() => void)[] = [];
  /** When the last tick ran, by the monotonic clock and by `runningMs`. */
  #tickedAt = { monotonicMs: 0, runningMs: 0 };
  #isBusy = false;
  #isLeaving = false;
  #isStopped = false;
  #timer: Timer | undefined;
  #pollTimer: Timer | undefined;
  #subscription: Subscription | undefined;
  #leasesLost = 0;
  #storeFailed = false;
  readonly #busProbe: BusProbe;
  readonly #partition: BusPartition;
  /** The number of consecutive renewals at which the bus was unreachable. */
  #disconnectedRenewals = 0;
  /** The lease was released because the bus is unreachable. A new one is acquired after reconnecting. */
  #isWithdrawn = false;
  /** The number of shards that this host is waiting to take over from live owners. It is announced to the others. */
  moving = 0;
  /** The highest store generation that this host has seen, directly or in another host's announcement. */
  seenGeneration = 0;
  /** These two are announced to the others. See HostAnnouncement. */
  controllerShards = 1;
  routes: NonNullable<HostAnnouncement['routes']> = {};

  constructor(private readonly dependencies: HostMembershipDependencies) {
    this.#busProbe = new BusProbe(dependencies.bus, dependencies.clock);
    this.#partition = new BusPartition(dependencies.host, dependencies.leases, () => this.runningMs());
  }

  get host(): string {
    return this.dependencies.host;
  }

  /** The current incarnation. It changes after a lease is lost, and is empty while there is no lease. */
  get incarnation(): string {
    return this.#incarnation;
  }

  /** How many times the lease expired while this process was running. */
  get leasesLost(): number {
    return this.#leasesLost;
  }

  get isLeaving(): boolean {
    return this.#isLeaving;
  }

  /** Whether this host receives messages faster than it handles them. */
  get isBehind(): boolean {
    return this.#busProbe.isBehind;
  }

  /** Whether the lease is certainly still valid. If not, the host must neither send nor answer requests. */
  mayAct(): boolean {
    const renewedMs = this.#lease?.renewedMs ?? Number.NEGATIVE_INFINITY;
    return this.dependencies.clock.monotonic() - renewedMs < limits.leaseTtlMs;
  }

  /**
   * Monotonic time without the stalls of the event loop. Records of asks expire by it, because a duplicate can wait in
   * the socket for a whole stall while the lease stays valid.
   */
  runningMs(): number {
    const { monotonicMs, runningMs } = this.#tickedAt;
    return runningMs + Math.min(this.dependencies.clock.monotonic() - monotonicMs, 2 * limits.renewIntervalMs);
  }

  /** Returns the hosts that are eligible for shards: those that hold a lease and are not leaving. */
  eligibleHosts(): string[] {
    return [...this.#liveHosts].filter((host) => !this.#isHostLeaving(host));
  }

  /** Returns the hosts that were alive in the last minute and are not leaving. */
  recentHosts(): string[] {
    const sinceMs = this.dependencies.clock.monotonic() - limits.seenMs;
    for (const [host, atMs] of this.#seenMs) if (atMs < sinceMs) this.#seenMs.delete(host);
    return [...this.#seenMs.keys()].filter((host) => !this.#isHostLeaving(host));
  }

  /** Returns the other hosts that last announced that they are waiting for shard handovers. */
  hostsAwaitingShards(): string[] {
    return [...this.#announced.values()]
      .filter(({ host, moving }) => moving > 0 && host !== this.host && this.#liveHosts.has(host))
      .map(({ host }) => host);
  }

  /** Returns the last announcement of each other host. */
  peers(): Iterable<HostAnnouncement> {
    return this.#peers.values();
  }

  /** Whether a host serves the kinds that Kubernetes added in `minor`. Assumed until it has announced itself. */
  servesKindsOf(host: string, minor: number): boolean {
    const peer = this.#peers.get(host);
    return !peer || peer.kubernetesMinor >= minor;
  }

  /** Calls `listener` when the lease is lost or withdrawn, before the next incarnation starts. */
  onLeaseLost(listener: () => void): void {
    this.#onLeaseLost.push(listener);
  }

  /** Calls `listener` after each renewal attempt, and when another host's lease is found to have expired. */
  onRound(listener: () => void): void {
    this.#onRound.push(listener);
  }

  /** Calls `listener` when the store becomes available again after a failure. */
  onStoreRecovered(listener: () => void): void {
    this.#onStoreRecovered.push(listener);
  }

  /** Resolves after the first attempt to acquire a lease. A failed attempt is retried in the background. */
  async start(): Promise<void> {
    this.#subscription = this.dependencies.bus.subscribe(hostsSubject, (message) =>
      this.#handleMessage(message as HostMessage),
    );
    await this.#tick();
  }

  /** Announces that this host is leaving, so that the others stop ranking it. The lease is renewed until `stop`. */
  leave(): void {
    this.#isLeaving = true;
    this.announce();
  }

  /** Releases the lease, so that other hosts can claim any remaining shards immediately. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#pollTimer?.cancel();
    this.#subscription?.unsubscribe();
    this.#stopRenewing();
    // If this fails, the lease expires anyway.
    if (this.#incarnation !== '') await this.dependencies.leases.release(this.#incarnation).catch(() => {});
  }

  #isHostLeaving(host: string): boolean {
    return host === this.host ? this.#isLeaving : (this.#announced.get(host)?.isLeaving ?? false);
  }

  #handleMessage(message: HostMessage): void {
    if (message.kind !== 'announced' || message.host === this.host) return;
    const atMs = this.dependencies.clock.monotonic();
    this.#announced.set(message.host, { ...message, atMs });
    this.#peers.set(message.host, message);
    this.#partition.recordHeard(message.host);
    this.seenGeneration = Math.max(this.seenGeneration, message.storeGeneration);
    if (message.isLeaving) this.#seenMs.delete(message.host);
    else this.#seenMs.set(message.host, atMs);
  }

  async #tick(): Promise<void> {
    if (this.#isStopped) return;
    this.#scheduleTick(limits.renewIntervalMs);
    this.#tickedAt = { monotonicMs: this.dependencies.clock.monotonic(), runningMs: this.runningMs() };
    this.#lease?.recordProgress(this.#tickedAt.monotonicMs);
    void this.#busProbe.probe();
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      if (this.#incarnation !== '') await this.#renew();
      else if (!this.#isWithdrawn || this.#mayRejoin()) await this.#acquireLease();
      this.#recordLeases(await this.dependencies.leases.listLive());
      await this.#checkPartition();
      await this.#checkConnectivity();
      if (this.#storeFailed) for (const listener of this.#onStoreRecovered) listener();
      this.#storeFailed = false;
    } catch (error) {
      if (!this.#storeFailed)
        this.dependencies.logger.warn(
          { host: this.host, error: (error as Error).message },
          'failed to renew the host lease',
        );
      this.#storeFailed = true;
      this.#scheduleTick(limits.leaseCheckIntervalMs);
    } finally {
      this.#isBusy = false;
    }
    if (this.#isStopped) return;
    this.announce();
    for (const listener of this.#onRound) listener();
    this.#schedulePoll();
  }

  #scheduleTick(ms: number): void {
    this.#timer?.cancel();
    if (!this.#isStopped) this.#timer = this.dependencies.clock.after(ms, () => void this.#tick());
  }

  /**
   * Polls the leases while a host has stopped announcing itself and may have died, so that its shards can be claimed
   * before this host's next renewal.
   */
  #schedulePoll(): void {
    this.#pollTimer?.cancel();
    if (this.#isStopped || !this.#incarnations.some((incarnation) => this.#isSilent(incarnation))) return;
    this.#pollTimer = this.dependencies.clock.after(limits.leaseCheckIntervalMs, () => void this.#pollLeases());
  }

  #isSilent(incarnation: string): boolean {
    if (incarnation === this.#incarnation) return false;
    const announced = this.#announced.get(hostOf(incarnation));
    const hasAnnounced = announced?.incarnation === incarnation;
    return (
      !hasAnnounced ||
      this.dependencies.clock.monotonic() - announced.atMs > limits.renewIntervalMs + limits.leaseCheckIntervalMs
    );
  }

  async #pollLeases(): Promise<void> {
    if (this.#isBusy || !this.mayAct()) return; // The next renewal checks the leases.
    const live = await this.dependencies.leases.listLive().catch(() => undefined);
    if (this.#isStopped || live === undefined) return;
    const hasExpired = this.#incarnations.some((incarnation) => !live.includes(incarnation));
    this.#recordLeases(live);
    if (hasExpired) for (const listener of this.#onRound) listener();
    this.#schedulePoll();
  }

  async #acquireLease(): Promise<void> {
    const incarnation = formatIncarnation(this.host, Buffer.from(this.dependencies.random.bytes(8)).toString('hex'));
    const sentMs = this.dependencies.clock.monotonic();
    await this.dependencies.leases.acquire(incarnation, limits.leaseTtlMs);
    if (this.#isStopped) {
      await this.dependencies.leases.release(incarnation);
      return;
    }
    this.#incarnation = incarnation;
    this.#lease = new SharedLease(incarnation);
    this.#lease.recordRenewal(sentMs);
    this.#lease.recordProgress(sentMs);
    this.dependencies.leaseThread.watch(this.#lease);
    this.#isWithdrawn = false;
    this.#disconnectedRenewals = 0;
  }

  #unreachableServers(): readonly string[] {
    return this.dependencies.store?.unreachableServers?.() ?? [];
  }

  #isCutOff(): boolean {
    return this.#busProbe.isDisconnected() || this.#unreachableServers().length > 0 || this.#partition.isOnLosingSide;
  }

  async #checkPartition(): Promise<void> {
    if (this.#busProbe.isDisconnected() || this.isBehind) this.#partition.reset();
    else await this.#partition.check(this.#incarnation, this.#incarnations);
  }

  /** If no other host is left, one that lacks a store server can still serve the types of the others. */
  #mayRejoin(): boolean {
    return !this.#isCutOff() || (this.#incarnations.length === 0 && !this.#busProbe.isDisconnected());
  }

  /** Records in the store that this host is cut off, and withdraws it if another host is not. */
  async #checkConnectivity(): Promise<void> {
    if (!this.#isCutOff() || this.#incarnation === '' || this.#isLeaving) {
      this.#disconnectedRenewals = 0;
      return;
    }
    const { leases } = this.dependencies;
    await leases.markDisconnected(this.#incarnation, 2 * limits.leaseTtlMs);
    if (++this.#disconnectedRenewals < limits.disconnectedRenewals) return;
    const disconnected = await leases.listDisconnected();
    const isConnectedPeer = (incarnation: string) =>
      incarnation !== this.#incarnation && !disconnected.includes(incarnation);
    if (this.#isCutOff() && this.#incarnations.some(isConnectedPeer)) await this.#withdraw();
  }

  async #withdraw(): Promise<void> {
    const incarnation = this.#incarnation;
    this.#isWithdrawn = true;
    const [server] = this.#unreachableServers();
    const bus = this.#partition.isOnLosingSide ? 'the other hosts over the bus' : 'the bus';
    this.dependencies.logger.warn(
      { host: this.host },
      `releasing the host lease because only this host cannot reach ${server ? `store server ${server}` : bus}`,
    );
    this.#drop();
    await this.dependencies.leases.release(incarnation).catch(() => {}); // If this fails, the lease expires anyway.
  }

  #drop(): void {
    this.#incarnation = '';
    this.#stopRenewing();
    for (const listener of this.#onLeaseLost) listener();
  }

  #stopRenewing(): void {
    this.#lease?.drop();
    this.#lease = undefined;
  }

  async #renew(): Promise<void> {
    const sentMs = this.dependencies.clock.monotonic();
    if (await this.dependencies.leases.renew(this.#incarnation, limits.leaseTtlMs)) {
      this.#lease?.recordRenewal(sentMs);
      return;
    }
    if (this.#isStopped) return;
    this.#leasesLost++;
    this.dependencies.logger.warn({ host: this.host }, 'the host lease expired; dropping all shards');
    this.#drop();
    await this.#acquireLease();
  }

  #recordLeases(incarnations: readonly string[]): void {
    const nowMs = this.dependencies.clock.monotonic();
    this.#incarnations = incarnations;
    this.#liveHosts = new Set(incarnations.map(hostOf));
    for (const host of this.eligibleHosts()) this.#seenMs.set(host, nowMs);
    // Expire old announcements. Otherwise a host that left and came back could stay marked as leaving forever.
    for (const [host, { atMs }] of this.#announced) if (nowMs - atMs > limits.leaseTtlMs) this.#announced.delete(host);
    for (const [host, { incarnation }] of this.#peers)
      if (!incarnations.includes(incarnation) && !this.#announced.has(host)) this.#peers.delete(host);
  }

  /** Publishes this host's announcement now. Every renewal publishes one too. */
  announce(): void {
    if (!this.mayAct()) return;
    const { host, incarnation, moving, seenGeneration: storeGeneration } = this;
    const message: HostMessage = {
      kind: 'announced',
      host,
      incarnation,
      version: release.version,
      isLeaving: this.#isLeaving,
      moving,
      storeGeneration,
      controllerShards: this.controllerShards,
      kubernetesMinor: KUBERNETES_MINOR,
      hasSplitShards: true,
      updatesIndexes: true,
      podRoutes: this.routes['pods'],
      routes: this.routes,
      timeMs: this.dependencies.clock.now(),
      settings: this.dependencies.settings,
      lacksSubscriptions: this.dependencies.lacksSubscriptions?.(),
    };
    this.dependencies.bus.publish(hostsSubject, message);
  }
}
