/**
 * Hands shards over between live hosts. A joining host requests the shards for which it ranks first, in batches. The
 * owner drains and releases them without losing a request.
 */
import type { Bus } from '../../bus/bus.js';
import { hostsSubject } from '../../bus/subjects.js';
import { hosts as limits } from '../../schemas/limits.js';
import type { ShardsReleased, ShardName, ShardsWanted } from '../../schemas/messages/hosts.js';
import { type Clock, sleep } from '../process/clock.js';
import type { Logger } from '../process/logger.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';
import type { HostMembership } from './host-membership.js';
import type { OwnedShards } from './owned-shards.js';
import type { Placement } from './placement.js';
import type { ShardServer } from './shard-server.js';

export interface ShardHandoversDependencies {
  readonly store: SnapshotStore;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly membership: HostMembership;
  readonly shards: OwnedShards;
  readonly placement: Placement;
}

const nameOf = ({ type, slot }: ShardName): string => `${type}#${slot}`;

export class ShardHandovers {
  /** The shards requested but not yet received. The next batch is requested once this one is empty. */
  #batch = new Map<string, ShardName>();
  readonly #leaving = new Set<string>();

  constructor(
    private readonly dependencies: ShardHandoversDependencies,
    private readonly serverOf: (type: string) => ShardServer,
  ) {}

  /** Requests these shards from their owners, at most `movesMax` at a time. Joining hosts take turns in name order. */
  request(moving: readonly ShardName[]): void {
    const { membership, bus } = this.dependencies;
    membership.moving = moving.length;
    const left = new Map(moving.map((shard) => [nameOf(shard), shard]));
    for (const name of this.#batch.keys()) if (!left.has(name)) this.#batch.delete(name);
    if (moving.length === 0 || membership.hostsAwaitingShards().some((host) => host < membership.host)) return;
    if (this.#batch.size === 0) this.#batch = new Map([...left].slice(0, limits.movesMax));
    const wanted: ShardsWanted = { kind: 'wanted', host: membership.host, shards: [...this.#batch.values()] };
    bus.publish(hostsSubject, wanted);
  }

  /** Handles another host's request by releasing those shards for which that host ranks first. */
  async handleRequest({ host, shards }: ShardsWanted): Promise<void> {
    const { membership, placement } = this.dependencies;
    if (!membership.mayAct()) return;
    const ranked = membership.eligibleHosts();
    const due = shards.filter(({ type, slot }) => placement.hostOf(ranked, type, slot) === host);
    await this.#releaseAgain(due);
    await this.#release(due);
  }

  /**
   * Releases shards that the store may still record for this host although it does not serve them, because the reply to
   * a release or a claim was lost.
   */
  async #releaseAgain(requested: readonly ShardName[]): Promise<void> {
    const { shards } = this.dependencies;
    const due = requested.filter((shard) => !shards.token(shard.type, shard.slot) && !this.#leaving.has(nameOf(shard)));
    for (const [type, group] of Map.groupBy(due, (shard) => shard.type))
      await this.#releaseInStore(type, group).catch(() => {}); // The other host repeats its request soon.
  }

  /** Releases all shards in batches, so that each is unavailable only briefly. */
  async releaseAll(): Promise<void> {
    const shards = this.dependencies.shards.all().map(([type, slot]): ShardName => ({ type, slot }));
    for (let i = 0; i < shards.length; i += limits.movesMax) await this.#release(shards.slice(i, i + limits.movesMax));
  }

  async #release(requested: readonly ShardName[]): Promise<void> {
    const { shards, membership, bus } = this.dependencies;
    const due = requested.filter((shard) => shards.token(shard.type, shard.slot) && !this.#leaving.has(nameOf(shard)));
    if (due.length === 0) return;
    for (const shard of due) this.#leaving.add(nameOf(shard));
    try {
      await Promise.all(due.map((shard) => this.#drain(shard)));
      await Promise.all(
        [...Map.groupBy(due, ({ type }) => type)].map(([type, group]) => this.#releaseInStore(type, group)),
      );
      const released: ShardsReleased = { kind: 'released', host: membership.host, shards: due };
      bus.publish(hostsSubject, released);
    } catch (error) {
      this.dependencies.logger.warn({ error: (error as Error).message }, 'failed to release shards');
    } finally {
      for (const shard of due) this.#leaving.delete(nameOf(shard));
    }
  }

  /**
   * Waits for requests in progress, for at most the lease TTL. Any that remain fail at their commit, and their callers
   * retry with the next owner.
   */
  async #drain({ type, slot }: ShardName): Promise<void> {
    const server = this.serverOf(type);
    await Promise.race([server.drain(type, slot), sleep(this.dependencies.clock, limits.leaseTtlMs)]);
    server.drop(type, slot);
  }

  async #releaseInStore(type: string, group: readonly ShardName[]): Promise<void> {
    const { store, shards, membership } = this.dependencies;
    const slots = group.map(({ slot }) => slot);
    for (const slot of slots) shards.remove(type, slot);
    await store.release(type, slots, membership.incarnation);
  }
}
