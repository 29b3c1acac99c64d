/**
 * Host leases as expiring Redis keys. A lease is set once and then only extended with PEXPIRE, which works at maxmemory
 * where SET does not, and cannot revive an expired key. Leases use their own connection, so that commits and large
 * reads do not delay renewals.
 */
import { clusterTag, leaseKey } from '../snapshots/redis/redis-keys.js';
import { type LinkOptions, RedisLink } from '../snapshots/redis/redis-link.js';
import { redisScript } from '../snapshots/redis/redis-script.js';
import type { CutOffFrom, HostLeases } from './host-leases.js';

export interface RedisHostLeasesOptions extends Omit<LinkOptions, 'scripts' | 'name'> {
  /** The cluster's name in the store. */
  readonly cluster: string;
}

/** A renewal is useless if its reply takes longer than the lease TTL. */
const ANSWER_MAX_MS = 2_000;
/** The minimum time for which a used incarnation is remembered. */
const CACHE_TTL_MS = 600_000;

/**
 * KEYS[1]: the cluster's tag. ARGV: incarnation, TTL, how long used incarnations are remembered (ms). Returns 0 if the
 * incarnation was used before.
 */
const ACQUIRE = redisScript(
  'begin-lease',
  'frees',
  `
local hosts, lease = KEYS[1] .. ':hosts', KEYS[1] .. ':lease:'
if redis.call('ZSCORE', hosts, ARGV[1]) then return 0 end
local time = redis.call('TIME')
local now = tonumber(time[1]) * 1000
for _, old in ipairs(redis.call('ZRANGEBYSCORE', hosts, '-inf', now - tonumber(ARGV[3]), 'LIMIT', 0, 256)) do
  if redis.call('EXISTS', lease .. old) == 0 then redis.call('ZREM', hosts, old) end
end
redis.call('ZADD', hosts, now, ARGV[1])
redis.call('SET', lease .. ARGV[1], '1', 'PX', ARGV[2])
return 1
`,
);

/** KEYS[1]: the cluster's tag. ARGV: a key prefix. Returns the incarnations that have a key with that prefix. */
const HOSTS_WITH_KEY = redisScript(
  'hosts-with',
  'reads',
  `
local found = {}
for _, incarnation in ipairs(redis.call('ZRANGE', KEYS[1] .. ':hosts', 0, -1)) do
  if redis.call('EXISTS', KEYS[1] .. ARGV[1] .. incarnation) == 1 then found[#found + 1] = incarnation end
end
return found
`,
);

/** KEYS[1]: the cluster's tag. ARGV: incarnation, TTL (ms), key prefix. Allowed above maxmemory, because the key expires. */
const MARK_DISCONNECTED = redisScript(
  'note-deaf',
  'frees',
  `
redis.call('SET', KEYS[1] .. ARGV[3] .. ARGV[1], '1', 'PX', ARGV[2])
return 0
`,
);

const MARK_PREFIXES: Readonly<Record<CutOffFrom, string>> = { bus: ':deaf:', hosts: ':apart:' };

export class RedisHostLeases implements HostLeases {
  /** Twice the longest TTL that this process has asked for; no lease can rightly last longer. */
  #leaseMaxMs = 0;
  #nextCapMs = 0;

  private constructor(
    private readonly link: RedisLink,
    private readonly cluster: string,
    private readonly clock: LinkOptions['clock'],
  ) {}

  /** Connects, or throws StoreUnusableError within a bounded time. Reconnects automatically afterwards. */
  static async open(options: RedisHostLeasesOptions): Promise<RedisHostLeases> {
    const name = `troupe-${options.cluster}-leases`;
    const link = await RedisLink.open({
      answerMaxMs: ANSWER_MAX_MS,
      ...options,
      scripts: [ACQUIRE, HOSTS_WITH_KEY, MARK_DISCONNECTED],
      name,
    });
    return new RedisHostLeases(link, options.cluster, options.clock);
  }

  async acquire(incarnation: string, ttlMs: number): Promise<void> {
    const [acquired] = await this.link.run(ACQUIRE, clusterTag(this.cluster), [incarnation, ttlMs, CACHE_TTL_MS]);
    if (acquired !== 1) throw new Error(`incarnation ${incarnation} has already been used`);
    this.#leaseMaxMs = Math.max(this.#leaseMaxMs, 2 * ttlMs);
  }

  async renew(incarnation: string, ttlMs: number): Promise<boolean> {
    return (await this.link.callWithFailoverCheck('PEXPIRE', leaseKey(this.cluster, incarnation), ttlMs)) === 1;
  }

  async release(incarnation: string): Promise<void> {
    await this.link.call('DEL', leaseKey(this.cluster, incarnation));
  }

  async listLive(): Promise<readonly string[]> {
    const live = await this.#listHostsWithKey(':lease:');
    this.#capLeases(live);
    return live;
  }

  /**
   * Redis stores and replicates an expiry as an absolute time. A lease renewed while the clock was ahead would keep its
   * dead host's shards for that much longer, so leases that last too long are shortened from time to time.
   */
  #capLeases(incarnations: readonly string[]): void {
    const nowMs = this.clock.monotonic();
    if (this.#leaseMaxMs === 0 || nowMs < this.#nextCapMs) return;
    this.#nextCapMs = nowMs + this.#leaseMaxMs;
    // A failure is ignored, because a later call repeats the command.
    for (const incarnation of incarnations)
      this.link.call('PEXPIRE', leaseKey(this.cluster, incarnation), this.#leaseMaxMs, 'LT').catch(() => {});
  }

  async markDisconnected(incarnation: string, forMs: number, from: CutOffFrom = 'bus'): Promise<void> {
    await this.link.run(MARK_DISCONNECTED, clusterTag(this.cluster), [incarnation, forMs, MARK_PREFIXES[from]]);
  }

  async listDisconnected(from: CutOffFrom = 'bus'): Promise<readonly string[]> {
    return this.#listHostsWithKey(MARK_PREFIXES[from]);
  }

  async #listHostsWithKey(prefix: string): Promise<readonly string[]> {
    const found = (await this.link.read(HOSTS_WITH_KEY, clusterTag(this.cluster), [prefix])) as Buffer[];
    return found.map(String);
  }

  /** Closes the connection without releasing any lease. */
  async close(): Promise<void> {
    await this.link.quit();
  }
}
