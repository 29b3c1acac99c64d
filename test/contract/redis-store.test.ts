import test from 'ava';
import { SystemClock } from '../../runtime/process/clock.js';
import { RedisServer, whyNoRedis } from '../harness/cluster/redis-server.js';
import { age, openRedis, openRedisStore } from './redis-stage.js';
import { snapshotStoreContract } from './snapshot-store.js';
import { owned, put, TYPE } from './store-entries.js';

const why = whyNoRedis();
if (why === undefined) {
  snapshotStoreContract(test, 'RedisStore', openRedis);

  test('ask records in Redis are trimmed by age, never by count, and take one entry per batch', async (t) => {
    const server = await RedisServer.start({ appendFsync: 'none' });
    const store = await openRedisStore(server, { durability: { level: 'memory' }, limits: { logEntriesMax: 2 } });
    t.teardown(() => store.close().then(() => server.end()));
    const token = await owned(store, 'a~1');
    const asks = (name: string) => [1, 2, 3].map((i) => put(token, `${name}${i}`, 0, 'x', { askId: `${name}${i}` }));
    const recorded = () => server.control.xlen('{test//pods}:asks');
    for (const name of ['a', 'b', 'c', 'd', 'e']) await store.commit(TYPE, asks(name));
    t.is(await recorded(), 5);
    t.is((await store.asks(TYPE, [0])).length, 15);
    await age(server.control, 61_000);
    t.deepEqual(await store.asks(TYPE, [0]), []);
    await store.commit(TYPE, asks('f'));
    t.is(await recorded(), 1);
    t.is((await store.asks(TYPE, [0])).length, 3);
  });

  test('ask records outlive a forward step of the clocks, for their usual time', async (t) => {
    const server = await RedisServer.start({ appendFsync: 'none' });
    const [clock, real] = [new SystemClock(), new SystemClock()];
    let [behindMs, passedMs] = [300_000, 0];
    clock.now = () => real.now() - behindMs;
    clock.monotonic = () => real.monotonic() + passedMs;
    const store = await openRedisStore(server, { durability: { level: 'memory' }, clock });
    t.teardown(() => store.close().then(() => server.end()));
    const token = await owned(store, 'a~1');
    const idsAfter = async (askId: string) => {
      await store.commit(TYPE, [put(token, askId, 0, 'x', { askId })]);
      return (await store.asks(TYPE, [0])).map((record) => record.askId).join('');
    };
    await idsAfter('a');
    await age(server.control, behindMs);
    t.is(await idsAfter('b'), 'ab', "only Redis' clock has stepped");
    behindMs = 0;
    t.is(await idsAfter('c'), 'abc', 'both have stepped');
    passedMs = 61_000;
    t.is(await idsAfter('d'), 'bcd');
  });
} else test.skip(`RedisStore satisfies the contract (${why})`, () => {});
