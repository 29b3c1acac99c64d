import test from 'ava';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { ChangeFeeds } from '../../../../runtime/views/change-feeds.js';
import { namespaceRoute } from '../../../../runtime/views/pod-routes.js';
import { RoutedType } from '../../../../runtime/views/routed-type.js';
import { TypeCaches } from '../../../../runtime/views/type-caches.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { FeedStage, TYPE } from './feed-stage.js';

/** A host that follows the namespace `old`. No sender knows its routes, so it gets changes only from the log. */
async function startHost(limits = {}) {
  const stage = new FeedStage(limits);
  const { store, bus, clock } = stage;
  const writer = await stage.writer();
  for (const name of ['old/a', 'new/a', 'new/b', 'other/a']) await writer.put(name);
  const feed = () => feeds.routedFeed(TYPE);
  const routed = new RoutedType({ bus, clock, host: 'a', type: TYPE, announce: () => {}, feed });
  const ports = { store, bus, clock, random: new SeededRandom(1), turn: new SystemTurn(), logger: silentLogger };
  const feeds: ChangeFeeds = ChangeFeeds.withRoutes(ports, new Map([[TYPE, routed]]));
  const caches = new TypeCaches(kindByType, store, clock, { soleWriter: false, feeds });
  const cache = await caches.borrow(TYPE, namespaceRoute('old')).cache;
  const passTime = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false;
    void work.catch(() => {}).then(() => (isDone = true));
    for (await settle(); !isDone; await settle()) await clock.advance(10);
    return work;
  };
  const read: string[] = [];
  /** Runs once in the next load, before or after its page is read. */
  const hooks: { beforeRead?: () => Promise<unknown>; afterRead?: () => Promise<unknown> } = {};
  const load = store.load.bind(store);
  store.load = async function* (...parameters) {
    const { beforeRead, afterRead } = hooks;
    Object.assign(hooks, { beforeRead: undefined, afterRead: undefined });
    await beforeRead?.();
    for await (const page of load(...parameters)) {
      read.push(...page.map(({ key }) => key));
      await afterRead?.();
      yield page;
    }
  };
  const addRoute = async () => {
    const { cache: loading, release } = caches.borrow(TYPE, namespaceRoute('new'));
    await passTime(loading);
    return release;
  };
  const states = () => cache.list().map(({ key, revision }) => `${key}@${revision}`);
  return { stage, writer, cache, hooks, read, addRoute, states };
}

test('only the added routes are read, and dropping them reads nothing', async (t) => {
  const { stage, read, addRoute, states } = await startHost();
  const release = await addRoute();
  t.deepEqual(states(), ['new/a@3', 'new/b@4', 'old/a@2']);
  release();
  await stage.clock.advance(10_000);
  await settle();
  t.deepEqual(states(), ['old/a@2']);
  t.deepEqual(read, ['new/a', 'new/b']);
});

test('the feed keeps running during a load, and its changes win over the page', async (t) => {
  const { writer, cache, hooks, addRoute, states } = await startHost();
  hooks.afterRead = async () => {
    await writer.put('old/a');
    await writer.put('new/a');
    await writer.remove('new/b');
    await cache.fresh();
    t.deepEqual(states(), ['new/a@7', 'old/a@6']);
  };
  await addRoute();
  t.deepEqual(states(), ['new/a@7', 'old/a@6']);
  t.plan(2);
});

test('an object that changed before it was read comes from the feed, before the load ends', async (t) => {
  const { writer, cache, hooks, addRoute, states } = await startHost();
  const ahead: string[] = [];
  cache.subscribe((changes) => {
    for (const { key, entry } of changes) if (entry && entry.revision > cache.revision) ahead.push(key);
  });
  hooks.beforeRead = () => writer.put('new/a');
  await addRoute();
  t.deepEqual([states(), ahead], [['new/a@6', 'new/b@4', 'old/a@2'], []]);
});

test('a load ends if the whole cache was reloaded meanwhile', async (t) => {
  const { writer, cache, hooks, addRoute, states } = await startHost({ logEntriesMax: 10 });
  hooks.afterRead = async () => {
    await writer.remove('new/b');
    await writer.markers(1_000);
    await cache.fresh();
  };
  await addRoute();
  t.deepEqual(states(), ['new/a@3', 'old/a@2']);
});

test('a load takes nothing from a server that has lost commits', async (t) => {
  const { stage, writer, hooks, addRoute, states } = await startHost();
  const backup = stage.store.backup();
  await writer.remove('new/b');
  hooks.beforeRead = () => stage.restart('first', backup, false);
  await t.throwsAsync(addRoute(), { message: /the store was replaced/ });
  t.deepEqual(states(), ['old/a@2']);
});
