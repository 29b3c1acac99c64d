/** Keeps the pools, and sends each bidder its nodes until it has confirmed them. */
import type { Assignment, BidderProtocol } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { ActorContext, Ref } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import { type Pool, Pools } from './pools.js';

const ASSIGN_BUDGET_MS = 30_000;
const RETRY_DELAY_MS = 200;

const isStale = ({ version, assignedVersion }: Pool): boolean => version !== assignedVersion;

export class PoolManager {
  readonly #pools: Pools;
  #assigning: Promise<void> | undefined;

  /** `assigned` is called when a bidder has learned its nodes. */
  constructor(
    private readonly self: ActorContext,
    private readonly profiles: readonly SchedulerProfile[],
    private readonly signal: AbortSignal,
    private readonly assigned: () => void,
    nodesMax?: number,
  ) {
    this.#pools = new Pools(nodesMax);
  }

  get all(): readonly Pool[] {
    return this.#pools.all;
  }

  of(node: string): Pool | undefined {
    return this.#pools.of(node);
  }

  /** The first nodes of all. */
  fill(nodes: readonly string[]): void {
    this.#pools.fill(nodes);
  }

  /** Bidders hear of it by `assignAll`. */
  add(node: string): void {
    this.#pools.add(node);
  }

  remove(node: string): void {
    this.#pools.remove(node);
  }

  bidder(pool: Pool): Ref<BidderProtocol> {
    return this.self.directory.ref<BidderProtocol>('bidder', pool.name);
  }

  isAssigned(pool: Pool): boolean {
    return !isStale(pool);
  }

  /** The bidder was restarted: it is assigned anew before the next call. */
  onNotBound(pool: Pool): void {
    pool.assignedVersion = -1;
  }

  versionOf(pool: Pool, version = pool.version): string {
    return `${this.self.token}/${version}`;
  }

  /** Waits a moment for bidders that are just getting their nodes. One that is down must not hold up the others. */
  async waitForAssignments(pools: readonly Pool[] = this.#pools.all): Promise<void> {
    if (pools.some(isStale)) await Promise.race([this.assignAll(), this.#pause()]);
  }

  /** Until all know. One at work at a time. */
  assignAll(): Promise<void> {
    this.#assigning ??= this.#assignPools().finally(() => {
      this.#assigning = undefined;
    });
    return this.#assigning;
  }

  async #assignPools(): Promise<void> {
    while (!this.signal.aborted) {
      const stale = this.#pools.all.filter(isStale);
      if (stale.length === 0) return;
      const assigned = await Promise.all(stale.map((pool) => this.#assign(pool)));
      if (assigned.some(Boolean)) this.assigned();
      if (!assigned.every(Boolean)) await this.#pause();
    }
  }

  async #assign(pool: Pool): Promise<boolean> {
    const { version } = pool;
    const nodes = [...pool.nodes];
    const message: Assignment = { version: this.versionOf(pool, version), nodes, profiles: this.profiles };
    try {
      await this.bidder(pool).assign(message, ASSIGN_BUDGET_MS);
      pool.assignedVersion = version;
      return true;
    } catch {
      return false; // It is sent again after a pause.
    }
  }

  async #pause(): Promise<void> {
    await sleep(this.self.clock, RETRY_DELAY_MS, this.signal).catch(() => {});
  }
}
