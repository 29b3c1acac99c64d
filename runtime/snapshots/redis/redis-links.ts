/**
 * The read and write connections of a store. They are handed out only while both are connected to the same server and
 * that server holds this cluster.
 */
import { StoreUnavailableError } from '../snapshot-store.js';
import { assertSameCluster } from './cluster-record.js';
import type { RedisLink } from './redis-link.js';
import type { OpenedRedis } from './redis-open.js';

export class RedisLinks {
  readonly reads: RedisLink;
  readonly writes: RedisLink | undefined;
  readonly #originRunId: string;
  /** For each connection, the run id of the server that was verified to hold this cluster. */
  readonly #verified = new Map<RedisLink, string>();
  #closed = false;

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
    const { runId } = link;
    if (this.#verified.get(link) === runId) return;
    await assertSameCluster(link, this.cluster, this.#originRunId);
    this.#verified.set(link, runId);
  }

  async quit(): Promise<void> {
    this.#closed = true;
    await Promise.all([this.writes?.quit(), this.reads.quit()]);
  }
}
