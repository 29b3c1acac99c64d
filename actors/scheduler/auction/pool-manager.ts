/** Maintains the pools and sends each bidder its assignment until the bidder confirms it. */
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

  /** `assigned` is called when at least one bidder has confirmed a new assignment. */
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

  /** Distributes the initial nodes. */
  fill(nodes: readonly string[]): void {
    this.#pools.fill(nodes);
  }

  /** Adds a node to a pool. The bidder is not notified until `assignAll` is called. */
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

  /** Records that the bidder has lost its assignment, as after a restart. It is sent again before the next call. */
  onNotBound(pool: Pool): void {
    pool.assignedVersion = -1;
  }

  versionOf(pool: Pool, version = pool.version): string {
    return `${this.self.token}/${version}`;
  }

  /**
   * Waits briefly for pending assignments. The wait is bounded so that an unavailable bidder cannot block the others.
   */
  async waitForAssignments(pools: readonly Pool[] = this.#pools.all): Promise<void> {
    if (pools.some(isStale)) await Promise.race([this.assignAll(), this.#pause()]);
  }

  /** Sends assignments until every bidder has confirmed its own. Concurrent calls share one run. */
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
      return false; // The caller retries after a delay.
    }
  }

  async #pause(): Promise<void> {
    await sleep(this.self.clock, RETRY_DELAY_MS, this.signal).catch(() => {});
  }
}
