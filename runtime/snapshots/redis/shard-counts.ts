/** The shard counts that an administrator has set, as a hash from name to count. */
import { clusterTag } from './redis-keys.js';
import type { RedisLink } from './redis-link.js';

export const shardCountsKey = (cluster: string): string => `${clusterTag(cluster)}:shards`;

export async function readShardCounts(link: RedisLink, cluster: string): Promise<ReadonlyMap<string, number>> {
  const flat = (await link.call('HGETALL', shardCountsKey(cluster))) as string[];
  const counts = new Map<string, number>();
  for (let i = 0; i < flat.length; i += 2) counts.set(flat[i]!, Number(flat[i + 1]));
  return counts;
}
