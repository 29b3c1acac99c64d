/** Finds what else a Redis server holds, which a restore of its files or a shutdown would affect too. */
import type { RedisLink } from '../../runtime/snapshots/redis/redis-link.js';

const PAGES_MAX = 10_000;
const PAGE_KEYS = 1_000;

/** Describes the other clusters in the link's database, and the other databases that have keys. */
export async function findOtherData(link: Pick<RedisLink, 'call'>, cluster: string): Promise<string[]> {
  const names = new Set<string>();
  let cursor = '0';
  for (let page = 0; page < PAGES_MAX; page++) {
    const reply = (await link.call('SCAN', cursor, 'MATCH', '{*/}:cluster', 'COUNT', PAGE_KEYS)) as [string, string[]];
    for (const key of reply[1]) names.add(key.slice(1, key.indexOf('/}')));
    [cursor] = reply;
    if (cursor === '0') break;
  }
  names.delete(cluster);
  const databases = String(await link.call('INFO', 'keyspace')).match(/^db\d+:/gm) ?? [];
  return [...Array.from(names, (name) => `cluster ${name}`), ...(databases.length > 1 ? ['another database'] : [])];
}
