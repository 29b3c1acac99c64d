/** Lets a Redis administrator read and upgrade a cluster's storage format, and set its shard counts. */
import { StoreUnusableError } from '../snapshot-store.js';
import { type StoreClient, parseStoreClients } from './connection-names.js';
import { clusterTag } from './redis-keys.js';
import { type LinkOptions, RedisLink } from './redis-link.js';
import { redisScript } from './redis-script.js';
import { readShardCounts, shardCountsKey } from './shard-counts.js';

/** KEYS[1]: the cluster's tag. ARGV: format. Never lowers the format. Always writes, so that WAIT covers it. */
const BUMP_FORMAT = redisScript(
  'raise-format',
  'frees',
  `
local cluster = KEYS[1] .. ':cluster'
redis.call('HSET', cluster, 'format', math.max(tonumber(redis.call('HGET', cluster, 'format')), tonumber(ARGV[1])))
return 0
`,
);

const REPLICA_WAIT_MS = 2_000;

export class ClusterFormat {
  private constructor(
    private readonly link: RedisLink,
    readonly cluster: string,
  ) {}

  /** Throws StoreUnusableError. */
  static async open(options: Omit<LinkOptions, 'scripts' | 'name'>): Promise<ClusterFormat> {
    const link = await RedisLink.open({ ...options, scripts: [BUMP_FORMAT], name: 'troupe.format' });
    return new ClusterFormat(link, options.cluster);
  }

  /** Returns the cluster's current format. Throws StoreUnusableError if the server has no such cluster. */
  async inUse(): Promise<number> {
    const format = await this.link.call('HGET', `${clusterTag(this.cluster)}:cluster`, 'format');
    if (format !== null) return Number(format);
    throw new StoreUnusableError(`${this.link.where} has no cluster named ${this.cluster}: check --cluster`);
  }

  /** Reads one of the cluster's records as it is stored. */
  async getRecord(name: string): Promise<Uint8Array | undefined> {
    const bytes = await this.link.callBuffer('HGET', `${clusterTag(this.cluster)}:records`, name);
    return (bytes as Buffer | null) ?? undefined;
  }

  /** Lists the connected hosts and gateways. Throws StoreUnusableError if the Redis user may not list clients. */
  async clients(): Promise<readonly StoreClient[]> {
    const queryClients = async (what: string) => String(await this.link.call('CLIENT', what));
    const [own, all] = await Promise.all([queryClients('INFO'), queryClients('LIST')]).catch((error: Error) => {
      throw new StoreUnusableError(
        `failed to list the clients of ${this.link.where} (${error.message}): connect as its admin user, as in --store redis://troupe.admin@HOST`,
      );
    });
    return parseStoreClients(all, this.cluster, / db=(\d+) /.exec(own)?.[1] ?? '0');
  }

  /** Upgrades the format, unless it is already at least `format`. */
  async upgradeTo(format: number): Promise<void> {
    await this.link.run(BUMP_FORMAT, clusterTag(this.cluster), [format]);
    await this.#awaitReplica();
  }

  /** Returns every type that a host has claimed, including those of actors and controllers. */
  async types(): Promise<readonly string[]> {
    return (await this.link.call('SMEMBERS', `${clusterTag(this.cluster)}:types`)) as string[];
  }

  shardCounts(): Promise<ReadonlyMap<string, number>> {
    return readShardCounts(this.link, this.cluster);
  }

  /** Sets all of the given counts at once. */
  async setShardCounts(counts: ReadonlyMap<string, number>): Promise<void> {
    await this.link.call('HSET', shardCountsKey(this.cluster), ...[...counts].flat());
    await this.#awaitReplica();
  }

  /**
   * A failover must not undo a change that was reported as done.
   * Where a replica is required and none is online, Redis refuses the write.
   */
  async #awaitReplica(): Promise<void> {
    if (!/state=online/.test(String(await this.link.call('INFO', 'replication')))) return;
    if (Number(await this.link.call('WAIT', 1, REPLICA_WAIT_MS)) === 0)
      throw new StoreUnusableError(
        `no replica of ${this.link.where} confirmed the change, so a failover may undo it: repair the replicas, and run this command again`,
      );
  }

  close(): Promise<void> {
    return this.link.quit();
  }
}
