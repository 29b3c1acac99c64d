import test from 'ava';
import { RedisServer, whyNoRedis } from '../harness/cluster/redis-server.js';
import { encryptedStore } from '../../runtime/snapshots/encryption/encrypted-store.js';
import { keysOf, openEncrypted, ringWith } from './encrypted-stage.js';
import { openLmdb } from './lmdb-stage.js';
import { openMemory } from './memory-stage.js';
import { openRedis, openRedisStore } from './redis-stage.js';
import { snapshotStoreContract } from './snapshot-store.js';
import { del, owned, put } from './store-entries.js';

const except = {
  'a batch above the limits is a broken invariant, and nothing of it is written':
    'the underlying store counts encrypted bytes, so it is opened with higher limits',
};

snapshotStoreContract(test, 'MemoryStore behind secretbox', openEncrypted(openMemory, 'secretbox'), except);
snapshotStoreContract(test, 'LmdbStore behind aesgcm', openEncrypted(openLmdb, 'aesgcm'), except);

const why = whyNoRedis();
if (why === undefined) {
  snapshotStoreContract(test, 'RedisStore behind aescbc', openEncrypted(openRedis, 'aescbc'), except);

  test('Redis stores only the key of an encrypted object in clear text', async (t) => {
    const server = await RedisServer.start();
    const raw = await openRedisStore(server);
    t.teardown(() => raw.close().then(() => server.end()));
    const store = encryptedStore(raw, keysOf(await ringWith('aesgcm', ['secrets'])));
    for (const type of ['secrets', 'configmaps']) {
      const token = await owned(store, 'a~1', 0, type);
      const more = { selectables: { labels: { hidden: 'pass-word' } }, previous: { fields: { type: 'pass-word' } } };
      await store.commit(type, [put(token, 'a', 0, 'pass-word', more), put(token, 'b', 0, 'pass-word', more)]);
      await store.commit(type, [put(token, 'a', 1 + 1, 'pass-word 2', more), del(token, 'b', 1 + 2, more)]);
    }
    await store.putRecord('certificates/ca', Buffer.from('pass-word'));
    await server.control.config('SET', 'rdbcompression', 'no'); // Compression would hide clear text in a dump.
    const found: string[] = [];
    for (const key of await server.control.keys('*')) {
      const dump = (await server.control.dumpBuffer(key)).toString('latin1');
      if (dump.includes('pass-word')) found.push(key);
    }
    t.true(found.length > 0 && found.every((key) => key.includes('configmaps')), found.join());
  });
} else test.skip(`RedisStore behind encryption satisfies the contract (${why})`, () => {});
