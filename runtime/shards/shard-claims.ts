/**
 * Decides which shards this host claims, and when (docs/concepts/protocol.md, Ownership). A round runs after each lease
 * renewal and whenever a shard is lost or released. It reads the recorded owner of each shard for which this host ranks
 * first but which it does not own. If the owner is gone, the shard is claimed by compare-and-swap on the token;
 * otherwise the owner is asked to hand it over.
 *
 * Safety depends only on the swap and the token. Everything else affects only how soon and how often shards move.
 */
import type { Bus, Subscription } from '../../bus/bus.js';
import { hostsSubject, generationBumpSubject } from '../../bus/subjects.js';
import { hosts as limits } from '../../schemas/limits.js';
import type { GenerationBumpMessage } from '../../schemas/messages/changes.js';
import type { HostMessage, ShardName } from '../../schemas/messages/hosts.js';
import { type Clock, sleep, type Timer } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import { sameToken } from '../snapshots/claims.js';
import {
  type OwnerToken,
  GenerationBumpNeededError,
  type RecordedOwner,
  type SnapshotStore,
  StoreUnavailableError,
  UnknownOutcomeError,
} from '../snapshots/snapshot-store.js';
import { hostOf } from '../snapshots/incarnation.js';
import type { HostMembership } from './host-membership.js';
import type { LossReason, OwnedShards } from './owned-shards.js';
import type { Placement } from './placement.js';
import { ShardCountChanges } from './shard-count-changes.js';
import { ShardHandovers } from './shard-handovers.js';
import type { ShardServer } from './shard-server.js';

/** The pause between rounds, so that shards lost or released together are handled in one round. */
const roundPauseMs = 10;
/** Enough to verify a thousand shards within a few seconds, at negligible cost to the store. */
const verifiedPerRound = 64;

export interface ShardClaimsDependencies {
  readonly store: SnapshotStore;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly membership: HostMembership;
  readonly shards: OwnedShards;
  readonly servers: readonly ShardServer[];
  readonly placement: Placement;
}

export class ShardClaims {
  #servers: ReadonlyMap<string, ShardServer>;
  readonly #handovers: ShardHandovers;
  readonly #counts: ShardCountChanges;
  readonly #subscriptions: Subscription[] = [];
  readonly #onServed: ((type: string, slots: readonly number[]) => void)[] = [];
  #graceUntilMs = 0;
  /** Timers for the round after the grace period, and for the retry after a failure. */
  #graceTimer: Timer | undefined;
  #retryTimer: Timer | undefined;
  #isBumpDue = false;
  /** The store has just recovered and may be a different server. This is checked first, to avoid many failed claims. */
  #hasStoreRecovered = false;
  #startedMs = 0;
  #bumpedMs = Number.NEGATIVE_INFINITY;
  /** The position in the list of owned shards at which verification continues. */
  #verifyCursor = 0;
  #isRunning = false;
  #isDue = false;
  #isStopped = false;
  #claimed = 0;

  constructor(private readonly dependencies: ShardClaimsDependencies) {
    this.#servers = byType(dependencies.servers);
    this.#handovers = new ShardHandovers(dependencies, (type) => this.#servers.get(type)!);
    this.#counts = new ShardCountChanges(dependencies, () => this.requestRound());
  }

  /** The number of shards claimed so far, for metrics. */
  get claimed(): number {
    return this.#claimed;
  }

  /** Calls `listener` when newly claimed shards are being served. */
  onServed(listener: (type: string, slots: readonly number[]) => void): void {
    this.#onServed.push(listener);
  }

  start(): void {
    const { membership, shards, bus } = this.dependencies;
    this.#startGracePeriod(limits.leaseTtlMs);
    this.#startedMs = this.dependencies.clock.monotonic();
    shards.onLost((type, slot, reason) => this.#handleLost(type, slot, reason));
    membership.onLeaseLost(() => shards.markAllLost('lease'));
    membership.onStoreRecovered(() => {
      this.#hasStoreRecovered = true;
      this.#startGracePeriod();
    });
    membership.onRound(() => this.requestRound());
    this.#subscriptions.push(
      bus.subscribe(hostsSubject, (message) => this.#handleMessage(message as HostMessage)),
      bus.subscribe(generationBumpSubject, (message) => this.#handleBumpRequest(message as GenerationBumpMessage)),
    );
    this.requestRound();
  }

  /** Hands all shards over to other hosts and stops claiming. */
  async leave(): Promise<void> {
    this.dependencies.membership.leave();
    await this.#handovers.releaseAll();
    this.stop();
  }

  stop(): void {
    this.#isStopped = true;
    this.#graceTimer?.cancel();
    this.#retryTimer?.cancel();
    for (const subscription of this.#subscriptions.splice(0)) subscription.unsubscribe();
  }

  /** Requests a generation bump, because the store is not the recorded server process. Idempotent. */
  requestGenerationBump(): void {
    this.#isBumpDue = true;
    // If a bump has just run without helping, wait for the next renewal.
    if (this.dependencies.clock.monotonic() - this.#bumpedMs >= limits.renewIntervalMs) this.requestRound();
  }

  /** Schedules a round. Calls during a round are coalesced into one more. */
  requestRound(): void {
    this.#isDue = true;
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    try {
      while (this.#isDue && !this.#isStopped) {
        this.#isDue = false;
        await this.#claimAll().catch((error: Error) => this.#handleFailure(error));
        await sleep(this.dependencies.clock, roundPauseMs);
      }
    } finally {
      this.#isRunning = false;
    }
  }

  /** Retries a failed round soon, or immediately if it only lacked a generation bump. */
  #handleFailure(error: Error): void {
    const isBumpMissing = error instanceof GenerationBumpNeededError && !this.#isBumpDue;
    this.#isBumpDue ||= error instanceof GenerationBumpNeededError;
    this.#isDue = isBumpMissing && this.#mayBump();
    if (isBumpMissing) return;
    this.dependencies.logger.warn({ error: error.message }, 'failed to claim shards; retrying');
    this.#startGracePeriod();
    this.#retryTimer?.cancel();
    this.#retryTimer = this.dependencies.clock.after(limits.leaseCheckIntervalMs, () => this.requestRound());
  }

  /** Starts a grace period, during which shards that other hosts may reclaim are left to them. */
  #startGracePeriod(ms: number = limits.reclaimWithinMs): void {
    this.#graceUntilMs = this.dependencies.clock.monotonic() + ms;
    this.#graceTimer?.cancel();
    this.#graceTimer = this.dependencies.clock.after(ms, () => this.requestRound());
  }

  async #claimAll(): Promise<void> {
    const { membership } = this.dependencies;
    this.#refreshTypes();
    if (!membership.mayAct() || membership.isLeaving) return;
    if (this.#hasStoreRecovered) await this.#checkStoreIdentity();
    if (this.#isBumpDue && this.#mayBump()) await this.#bumpGeneration();
    await this.#verify();
    const incarnation = membership.incarnation;
    const wanted = this.#findWantedSlots();
    const changes = this.#counts.changes;
    const moving: ShardName[] = [];
    // Claim in the order of the servers, so that pending writes do not wait for controllers to start.
    for (const { types } of this.dependencies.servers) {
      const claims = types.flatMap((type) => {
        const slots = wanted.get(type);
        return slots ? [this.#claimType(type, slots, incarnation, changes)] : [];
      });
      moving.push(...(await Promise.all(claims)).flat());
    }
    this.#handovers.request(moving);
  }

  async #checkStoreIdentity(): Promise<void> {
    const newest = await this.dependencies.store.newest([...this.#servers.keys()]);
    this.#isBumpDue ||= [...newest.values()].some(({ raiseDue }) => raiseDue);
    this.#hasStoreRecovered = false;
  }

  /**
   * Refreshes the list of types, and drops the shards of deleted custom types. Their claims may stay in the store: if
   * the type returns, its first-ranked host requests a handover.
   */
  #refreshTypes(): void {
    const { shards, servers } = this.dependencies;
    const before = this.#servers;
    this.#servers = byType(servers);
    for (const [type, slot] of shards.all()) {
      if (this.#servers.has(type)) continue;
      shards.remove(type, slot);
      before.get(type)?.drop(type, slot);
    }
  }

  /**
   * Checks a part of the owned shards against the store in each round. A claim can be voided without this host
   * noticing, by another host's generation bump or by a delayed release. The next commit would reveal that, but idle
   * shards and actors that commit nothing need this check.
   */
  async #verify(): Promise<void> {
    const { shards } = this.dependencies;
    const owned = shards.all();
    const from = this.#verifyCursor < owned.length ? this.#verifyCursor : 0;
    const part = owned.slice(from, from + verifiedPerRound);
    this.#verifyCursor = from + part.length;
    const recorded = await Promise.all(part.map(([type, slot]) => this.#ownerOf(type, slot)));
    part.forEach(([type, slot, token], i) => {
      const owner = recorded[i];
      if (owner && !sameToken(owner.token, token)) shards.markLost(type, slot, token, 'not-owner');
    });
  }

  /**
   * Reads a shard's recorded owner. Returns undefined if the store did not reply, so that only this shard waits for the
   * next round: with hundreds of shards, even a low loss rate would otherwise fail every round. Lease renewals detect a
   * complete outage.
   */
  async #ownerOf(type: string, slot: number): Promise<RecordedOwner | undefined> {
    try {
      return await this.dependencies.store.owner(type, slot);
    } catch (error) {
      if (error instanceof StoreUnavailableError || error instanceof UnknownOutcomeError) return undefined;
      throw error;
    }
  }

  /** Returns the slots, by type, for which this host ranks first but which it does not own. */
  #findWantedSlots(): Map<string, number[]> {
    const { membership, shards, placement } = this.dependencies;
    const ranked = membership.eligibleHosts();
    const wanted = new Map<string, number[]>();
    for (const type of this.#servers.keys()) {
      if (this.#counts.mustWait(type)) continue;
      const slots: number[] = [];
      for (let slot = 0; slot < placement.slotsOf(type); slot++)
        if (!shards.token(type, slot) && placement.hostOf(ranked, type, slot) === membership.host) slots.push(slot);
      if (slots.length > 0) wanted.set(type, slots);
    }
    return wanted;
  }

  /** Claims the free shards, and returns those that a live owner holds. */
  async #claimType(type: string, slots: readonly number[], incarnation: string, changes: number): Promise<ShardName[]> {
    const { store, membership } = this.dependencies;
    const owners = await Promise.all(slots.map((slot) => this.#ownerOf(type, slot)));
    const seen = new Map<number, OwnerToken | undefined>();
    const moving: ShardName[] = [];
    const recentHosts = membership.recentHosts();
    slots.forEach((slot, i) => {
      const owner = owners[i];
      if (!owner) return;
      if (isFree(owner, incarnation)) {
        if (this.#mayClaim(type, slot, owner)) seen.set(slot, owner.token);
      } else if (!this.#staysForNow({ type, slot }, owner, recentHosts)) moving.push({ type, slot });
    });
    if (seen.size === 0 || membership.incarnation !== incarnation || !membership.mayAct()) return moving;
    const granted = await store.claim(type, [...seen.keys()], incarnation, seen, membership.seenGeneration);
    // The store grants nothing if it is not the recorded server process.
    if (granted.size === 0) this.requestGenerationBump();
    else if (this.#servers.get(type)?.isReshardable && !(await this.#counts.confirm(type, granted))) return moving;
    // If the shard counts changed meanwhile, the next round claims again.
    if (this.#counts.changes !== changes) return moving;
    // If the incarnation changed meanwhile, its lease is gone and any host may replace these tokens.
    if (membership.incarnation === incarnation && granted.size > 0) await this.#open(type, granted);
    return moving;
  }

  /**
   * For a minute after a host's death, the survivors keep the shards that they would have if it came back. Evening out
   * their shares would delay the takeover, and be in vain if the host is only restarting.
   */
  #staysForNow({ type, slot }: ShardName, { token }: RecordedOwner, recentHosts: readonly string[]): boolean {
    const { membership, placement } = this.dependencies;
    const owner = token && hostOf(token.incarnation);
    return owner !== membership.host && owner === placement.hostOf(recentHosts, type, slot);
  }

  /**
   * During the grace period, only the last owner or the host that ranks first among all recently seen hosts may claim a
   * shard, because no other host is expected to want it.
   */
  #mayClaim(type: string, slot: number, { last }: RecordedOwner): boolean {
    const { membership, clock } = this.dependencies;
    if (clock.monotonic() >= this.#graceUntilMs) return true;
    if (last !== undefined && hostOf(last) === membership.host) return true;
    return this.dependencies.placement.hostOf(membership.recentHosts(), type, slot) === membership.host;
  }

  async #open(type: string, granted: ReadonlyMap<number, OwnerToken>): Promise<void> {
    const { shards } = this.dependencies;
    this.#claimed += granted.size;
    this.#counts.recordServed(type);
    for (const [slot, token] of granted) {
      this.#recordGeneration(token.storeGeneration);
      shards.add(type, slot, token);
    }
    try {
      await this.#servers.get(type)!.open(type, granted);
    } catch (error) {
      for (const [slot, token] of granted) shards.markLost(type, slot, token, 'unknown');
      throw error;
    }
    this.dependencies.logger.debug({ type, slots: granted.size }, 'claimed shards');
    for (const listener of this.#onServed) listener(type, [...granted.keys()]);
  }

  #handleLost(type: string, slot: number, reason: LossReason): void {
    this.#servers.get(type)?.drop(type, slot);
    if (reason === 'generation') this.#isBumpDue = true;
    if (reason !== 'lease') this.requestRound();
  }

  /**
   * A store generation must never be reused, even if the store has lost it. A host that has just started therefore
   * waits for the others to announce the highest one.
   */
  #mayBump(): boolean {
    const { membership, clock } = this.dependencies;
    const isAlone = membership.eligibleHosts().every((host) => host === membership.host);
    return isAlone || clock.monotonic() - this.#startedMs >= 2 * limits.renewIntervalMs;
  }

  /** Bumps the store generation, which voids all earlier claims, and drops the shards that this affects. */
  async #bumpGeneration(): Promise<void> {
    const { store, shards, membership } = this.dependencies;
    const types = [...this.#servers.keys()];
    await store.bumpGeneration(types, membership.seenGeneration);
    this.dependencies.logger.debug({ host: membership.host }, 'bumped the store generation of all types');
    this.#isBumpDue = false;
    this.#bumpedMs = this.dependencies.clock.monotonic();
    const newest = await store.newest(types);
    for (const { storeGeneration } of newest.values()) this.#recordGeneration(storeGeneration);
    membership.announce();
    const isVoid = ([type, , token]: [string, number, OwnerToken]) =>
      newest.get(type)?.storeGeneration !== token.storeGeneration;
    const gone = shards.all().filter(isVoid);
    for (const [type, slot, token] of gone) shards.markLost(type, slot, token, 'not-owner');
    if (gone.length > 0) this.#startGracePeriod();
  }

  #recordGeneration(storeGeneration: number): void {
    const { membership } = this.dependencies;
    membership.seenGeneration = Math.max(membership.seenGeneration, storeGeneration);
  }

  /** Handles a reader's request for a generation bump. The reader may have seen a generation that no host remembers. */
  #handleBumpRequest({ storeGeneration }: GenerationBumpMessage): void {
    this.#recordGeneration(storeGeneration);
    this.requestGenerationBump();
  }

  #handleMessage(message: HostMessage): void {
    const { membership } = this.dependencies;
    if (message.kind === 'released' && message.host !== membership.host) this.requestRound();
    if (message.kind === 'wanted' && message.host !== membership.host) void this.#handovers.handleRequest(message);
  }
}

function byType(servers: readonly ShardServer[]): ReadonlyMap<string, ShardServer> {
  return new Map(servers.flatMap((server) => server.types.map((type) => [type, server] as const)));
}

/**
 * Whether the shard has no live owner, or is recorded for this incarnation already. In the latter case the reply to an
 * earlier claim or commit was lost, and only a new epoch fences off what may still be in flight.
 */
function isFree({ token, leaseExpired }: RecordedOwner, incarnation: string): boolean {
  return token === undefined || leaseExpired || token.incarnation === incarnation;
}
