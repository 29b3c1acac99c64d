/**
 * The partition of nodes into pools. It is not persisted: a new auctioneer may safely partition differently, because
 * guards determine which bidder may bind to a node.
 *
 * A full pool is split in half, and two pools are merged if together they are at most half full. Pools thus stay
 * similar in size, and few nodes ever move.
 */
import type { PoolDigest } from '../../../schemas/messages/auction.js';

const POOL_NODES_MAX = 256;

export interface Pool {
  readonly name: string;
  readonly nodes: Set<string>;
  /** Incremented whenever a node is added or removed. */
  version: number;
  /** The version that the bidder has confirmed. */
  assignedVersion: number;
  /** The bidder's last capacity summary, adjusted for pods awarded or removed since. */
  digest?: PoolDigest | undefined;
}

export class Pools {
  readonly #pools: Pool[] = [];
  readonly #poolOf = new Map<string, Pool>();

  constructor(private readonly nodesMax = POOL_NODES_MAX) {}

  /** Includes empty pools, whose bidders still have to be told that they have no nodes. */
  get all(): readonly Pool[] {
    return this.#pools;
  }

  of(node: string): Pool | undefined {
    return this.#poolOf.get(node);
  }

  /** Distributes the initial nodes evenly over as few pools as possible. */
  fill(nodes: readonly string[]): void {
    const shares = Math.ceil(nodes.length / this.nodesMax);
    for (let i = 0; i < shares; i++) {
      const pool = this.#unused();
      const [begin, end] = [i, i + 1].map((share) => Math.floor((share * nodes.length) / shares));
      for (const node of nodes.slice(begin, end)) this.#put(node, pool);
    }
  }

  /** Adds the node to the smallest pool, splitting that pool first if it is full. */
  add(node: string): void {
    if (this.#poolOf.has(node)) return;
    const smallest = this.#smallest();
    if (!smallest) this.#put(node, this.#unused());
    else if (smallest.nodes.size < this.nodesMax) this.#put(node, smallest);
    else this.#put(node, this.#split(smallest));
  }

  remove(node: string): void {
    const pool = this.#poolOf.get(node);
    if (!pool) return;
    this.#poolOf.delete(node);
    this.#drop(node, pool);
    const other = this.#smallest(pool);
    if (!other || pool.nodes.size === 0) return;
    if (pool.nodes.size + other.nodes.size <= this.nodesMax / 2) this.#merge(pool, other);
  }

  #split(full: Pool): Pool {
    const half = this.#unused();
    const leaving = [...full.nodes].slice(full.nodes.size >> 1);
    for (const node of leaving) this.#move(node, full, half);
    return half;
  }

  #merge(pool: Pool, other: Pool): void {
    const [from, to] = pool.nodes.size <= other.nodes.size ? [pool, other] : [other, pool];
    for (const node of from.nodes) this.#move(node, from, to);
  }

  #move(node: string, from: Pool, to: Pool): void {
    this.#drop(node, from);
    this.#put(node, to);
  }

  #put(node: string, pool: Pool): void {
    pool.nodes.add(node);
    pool.version++;
    pool.digest = undefined;
    this.#poolOf.set(node, pool);
  }

  #drop(node: string, pool: Pool): void {
    pool.nodes.delete(node);
    pool.version++;
    pool.digest = undefined;
  }

  #smallest(except?: Pool): Pool | undefined {
    let smallest: Pool | undefined;
    for (const pool of this.#pools) {
      if (pool === except || pool.nodes.size === 0) continue;
      if (!smallest || pool.nodes.size < smallest.nodes.size) smallest = pool;
    }
    return smallest;
  }

  /** Returns an empty pool. Existing ones are reused to keep the number of bidder addresses small. */
  #unused(): Pool {
    const empty = this.#pools.find(({ nodes }) => nodes.size === 0);
    if (empty) return empty;
    const pool = { name: `pool-${this.#pools.length + 1}`, nodes: new Set<string>(), version: 0, assignedVersion: 0 };
    this.#pools.push(pool);
    return pool;
  }
}
