/**
 * Copies an embedded store into the data files of a new Redis, using a temporary server that only this process can
 * access.
 */
import { copyStore, type Rewrite } from '../../runtime/snapshots/copy-store.js';
import type { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import type { RedisStore } from '../../runtime/snapshots/redis-store.js';
import { type TemporaryRedis, withTemporaryRedis } from '../store/temporary-redis.js';

/** Not copied: each gateway issues its own server certificate for its machine's addresses. */
const serverRecord = 'certificates/server';

/** Resolves with the number of objects once they are on disk. */
export async function fillRedis(redis: TemporaryRedis, from: LmdbStore, rewrite: Rewrite): Promise<number> {
  // Initialize the store in a separate server run: types can start at a later generation only on a Redis process other
  // than the one that the cluster was created on.
  await withServer(redis, async () => {});
  return withServer(redis, async (to) => {
    for (const name of from.recordNames()) {
      const bytes = await from.getRecord(name);
      if (bytes && name !== serverRecord) await to.putRecord(name, bytes);
    }
    return copyStore(from, to, rewrite);
  });
}

function withServer<T>(redis: TemporaryRedis, work: (store: RedisStore) => Promise<T>): Promise<T> {
  // No client will read the change log from before the migration, and the log would store every object a second time.
  return withTemporaryRedis({ ...redis, durability: 'fsync', limits: { logEntriesMax: 1 } }, work);
}
