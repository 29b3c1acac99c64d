import test from 'ava';
import { PolledUserRegistry } from '../../../../gateway/access/polled-user-registry.js';
import { AccessLease } from '../../../../gateway/access/access-lease.js';
import { StoreUnavailableError } from '../../../../runtime/snapshots/snapshot-store.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import { cache as limits } from '../../../../schemas/limits.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { FeedStage, Reader, receivedEvents, TYPE } from './feed-stage.js';

const LIST = '/api/v1/namespaces/default/configmaps';

/** A gateway that has served one list. `churn` commits and announces that many changes. */
async function start() {
  const stage = new FeedStage();
  const writer = await stage.writer();
  await writer.put('a');
  const reader = new Reader(stage, 0.5);
  await reader.get(LIST);
  const churn = async (count: number = limits.unreadChangesMin) => {
    await writer.markers(count - 1);
    await writer.put('b');
    await stage.clock.advance(200);
    await settle();
  };
  return { stage, writer, reader, churn, isFollowing: () => reader.feeds.isFollowing(TYPE) };
}

test('a gateway keeps the cache of a quiet type, and releases it after many changes that nobody reads', async (t) => {
  const { stage, churn, isFollowing } = await start();
  await stage.clock.advance(24 * 3_600_000);
  await churn(limits.unreadChangesMin - 1);
  t.true(isFollowing());
  await churn(1);
  t.false(isFollowing());
});

test('a watch keeps its cache, which is released only after further changes once the watch has closed', async (t) => {
  const { reader, churn, isFollowing } = await start();
  const sink = await reader.watch(`resourceVersion=${reader.cache.resourceVersion}`);
  await churn();
  await churn();
  t.is(receivedEvents(sink).length, 2);
  sink.end();
  await churn(1);
  t.true(isFollowing());
  await churn();
  t.false(isFollowing());
});

test('a get of a released type is current without the bus, and loads no cache', async (t) => {
  const { stage, writer, reader, churn, isFollowing } = await start();
  await churn();
  stage.silence();
  const revision = await writer.put('c', { colour: 'red' });
  await writer.remove('a');
  const { metadata } = (await reader.get(`${LIST}/c`)).body;
  t.deepEqual([metadata.resourceVersion, metadata.labels], [String(revision), { colour: 'red' }]);
  t.is((await reader.get(`${LIST}/a?resourceVersion=0`)).status, 404);
  t.false(isFollowing());
});

test('a list, or as many gets as a load costs, make the gateway follow a released type again', async (t) => {
  const { reader, churn, isFollowing } = await start();
  await churn();
  t.is((await reader.get(LIST)).body.items.length, 2);
  t.true(isFollowing());
  await churn();
  await Promise.all(Array.from({ length: limits.unreadChangesMin }, () => reader.get(`${LIST}/a`)));
  t.false(isFollowing());
  await reader.get(`${LIST}/a`);
  t.true(isFollowing());
});

test('a get does not wait until its type is loaded', async (t) => {
  const stage = new FeedStage();
  await (await stage.writer()).put('a');
  const slowLoad = Promise.withResolvers<void>();
  const load = stage.store.load.bind(stage.store);
  stage.store.load = async function* (type) {
    await slowLoad.promise;
    yield* load(type);
  };
  const reader = new Reader(stage, 0.5);
  t.deepEqual([(await reader.get(`${LIST}/a`)).status, (await reader.get(`${LIST}/b`)).status], [200, 404]);
  t.true(reader.feeds.isFollowing(TYPE));
  slowLoad.resolve();
  t.is((await reader.get(LIST)).body.items.length, 1);
});

test('a released cache refuses to confirm that it is current, although its successor is', async (t) => {
  const { reader, churn } = await start();
  const released = reader.cache;
  await churn();
  await reader.get(LIST);
  await t.throwsAsync(released.fresh(), { message: 'this process no longer follows configmaps' });
});

test('a get of a released type waits for an unavailable store, and then gets 503', async (t) => {
  const { stage, reader, churn } = await start();
  await churn();
  stage.store.get = () => Promise.reject(new StoreUnavailableError('down'));
  const answer = reader.get(`${LIST}/a`);
  for (let i = 0; i < 110; i++) await settle().then(() => stage.clock.advance(100));
  t.is((await answer).status, 503);
});

test('a read without a cache fails if the store is replaced during it, or has not been recovered', async (t) => {
  const { stage, reader } = await start();
  const get = stage.store.get.bind(stage.store);
  stage.store.get = async (type, key) => {
    const stored = await get(type, key);
    await stage.restart('second');
    return stored;
  };
  await t.throwsAsync(reader.caches.readFromStore(TYPE, 'default/a'), { message: /was replaced while/ });
  stage.store.get = get;
  await stage.restart('third', undefined, false);
  await t.throwsAsync(reader.caches.readFromStore(TYPE, 'default/a'), { message: /stale data/ });
});

test('a new cache refuses a store that its predecessor knew to be replaced', async (t) => {
  const { stage, writer, reader, churn, isFollowing } = await start();
  const replaced = (await start()).stage.store;
  await stage.restart('second');
  await writer.claim();
  await writer.put('c');
  await reader.getWhile(LIST, 1_000);
  await churn();
  t.false(isFollowing());
  for (const read of ['newest', 'load', 'readLog', 'generations'] as const)
    Object.assign(stage.store, { [read]: replaced[read].bind(replaced) });
  const answer = reader.get(LIST);
  for (let i = 0; i < 110; i++) await settle().then(() => stage.clock.advance(100));
  t.is((await answer).status, 503);
});

test('a host stops following a type after its last view has closed, unless a component has pinned it', async (t) => {
  const stage = new FeedStage();
  await stage.writer();
  const { caches, feeds } = new Reader(stage, 0.5);
  const views = new LiveViews(caches, stage.clock);
  const useOnce = async () => {
    const handle = views.acquire({ type: TYPE, project: () => true });
    await handle.view;
    handle.release();
    await stage.clock.advance(10_000);
  };
  await useOnce();
  t.false(feeds.isFollowing(TYPE));
  await caches.of(TYPE);
  await useOnce();
  t.true(feeds.isFollowing(TYPE));
});

test('the user registry is current after each renewal of the access lease, and within a second without', async (t) => {
  const stage = new FeedStage();
  let entry = { resourceVersion: '1' };
  const registry = new PolledUserRegistry({ readFromStore: async () => entry as never }, stage.clock);
  await new AccessLease({ loaded: () => undefined }, stage.clock, registry).held();
  t.is(registry.entry?.resourceVersion, '1');
  registry.start();
  entry = { resourceVersion: '2' };
  await stage.clock.advance(1_000);
  t.is(registry.entry?.resourceVersion, '2');
  registry.stop();
});

test('the first read of a type waits during a store failover', async (t) => {
  const stage = new FeedStage();
  await (await stage.writer()).put('a');
  const newest = stage.store.newest.bind(stage.store);
  stage.store.newest = () => Promise.reject(new StoreUnavailableError('it has no address now'));
  const answer = new Reader(stage, 0.5).get(`${LIST}/a`);
  for (let i = 0; i < 30; i++) {
    if (i === 20) stage.store.newest = newest;
    await settle().then(() => stage.clock.advance(100));
  }
  t.is((await answer).status, 200);
});
