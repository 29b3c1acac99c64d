/**
 * The read and write connections of a store. They are handed out only while both are connected to the same server and
 * that server holds this cluster.
 */
import { StoreUnavailableError } from '../snapshot-store.js';
import { findClusterMismatch } from './cluster-record.js';
import type { RedisLink } from './redis-link.js';
import type { OpenedRedis } from './redis-open.js';

export class RedisLinks {
  readonly reads: RedisLink;
  readonly writes: RedisLink | undefined;
  readonly #originRunId: string;
  /** For each connection, the run id of the server that was verified to hold this cluster. */
  readonly #verified = new Map<RedisLink, string>();
  #closed = false;
  #isClusterLost = false;

  constructor(
    { reads, writes, record }: OpenedRedis,
    private readonly cluster: string,
  ) {
    this.reads = reads;
    this.writes = writes;
    this.#originRunId = record.originRunId;
    for (const link of writes ? [reads, writes] : [reads]) this.#verified.set(link, link.runId);
  }

  /** The connection whose events and INFO represent the store. */
  get main(): RedisLink {
    return this.writes ?? this.reads;
  }

  get ready(): boolean {
    return this.reads.ready && (this.writes?.ready ?? true);
  }

  /** Whether the server lacked the cluster's data when it was last checked. */
  get isClusterLost(): boolean {
    return this.#isClusterLost;
  }

  /** The script argument that is 1 if the server process is not the one on which the cluster was created. */
  get serverChangedFlag(): 0 | 1 {
    return this.main.runId === this.#originRunId ? 0 : 1;
  }

  /** Returns the write connection. Throws StoreUnavailableError. */
  async writer(): Promise<RedisLink> {
    if (this.#closed) throw new StoreUnavailableError('the store is closed');
    if (!this.writes) throw new StoreUnavailableError('this process has read-only access to the store');
    await this.#verify(this.writes);
    return this.writes;
  }

  /**
   * Returns the read connection. Throws StoreUnavailableError, including when the two connections reach different
   * servers, because reads could then be stale.
   */
  async reader(): Promise<RedisLink> {
    const { reads, writes } = this;
    if (writes?.ready && reads.ready && reads.runId !== writes.runId) {
      reads.drop('the Redis primary has changed');
      throw new StoreUnavailableError('the Redis primary has changed, and the read connection is reconnecting');
    }
    await this.#verify(reads);
    return reads;
  }

  /** Checks that a new server process holds this cluster. It may have lost all its data, or be an unrelated server. */
  async #verify(link: RedisLink): Promise<void> {
    if (this.#verified.get(link) !== link.runId) await this.verifyAgain(link);
  }

  /**
   * A running server loses its data with FLUSHALL, so call this before trusting that something is absent. After it has
   * thrown StoreUnavailableError for that reason, no connection is handed out until the data is back.
   */
  async verifyAgain(link: RedisLink): Promise<void> {
    const { runId } = link;
    const mismatch = await findClusterMismatch(link, this.cluster, this.#originRunId);
    this.#isClusterLost = mismatch !== undefined;
    if (mismatch === undefined) return void this.#verified.set(link, runId);
    this.#verified.clear();
    throw new StoreUnavailableError(mismatch);
  }

  async quit(): Promise<void> {
    this.#closed = true;
    await Promise.all([this.writes?.quit(), this.reads.quit()]);
  }
}
