import test from 'ava';
import type { SnapshotStore } from '../../../../runtime/snapshots/snapshot-store.js';
import { FeedStage, Reader, TYPE } from './feed-stage.js';

const SHOP = '/api/v1/namespaces/shop/configmaps';

/** A gateway that has just started. Its store claims to have `total` objects. */
async function startGateway(total: number | undefined) {
  const stage = new FeedStage();
  const writer = await stage.writer();
  for (const name of ['shop/a', 'shop/b', 'shop/c', 'shops/a']) await writer.put(name);
  const store: SnapshotStore = stage.store;
  store.countIndexed = async () => (total === undefined ? undefined : { total, inNamespace: 3 });
  return { stage, writer, reader: new Reader(stage, 0.5) };
}

const namesOf = ({ body }: { body: { items: { metadata: { name: string } }[] } }): string[] =>
  body.items.map(({ metadata }) => metadata.name);

test("a namespace of a large type is listed without the type's cache, and the same as with it", async (t) => {
  const { writer, reader } = await startGateway(100_000);
  await writer.put('shop/b', { app: 'web' });
  const targets = [SHOP, `${SHOP}?labelSelector=app`, `${SHOP}?resourceVersion=0`, `${SHOP}?limit=2`];
  const listAll = () => Promise.all(targets.map(async (target) => (await reader.get(target)).body));
  const direct = await listAll();
  t.is(reader.caches.loaded(TYPE), undefined);
  await reader.caches.of(TYPE);
  t.deepEqual(direct, await listAll());
});

test('later pages show the namespace as of the first, also once its copy has expired', async (t) => {
  const { stage, writer, reader } = await startGateway(100_000);
  const first = await reader.get(`${SHOP}?limit=2`);
  await writer.remove('shop/c');
  const next = `${SHOP}?limit=2&continue=${encodeURIComponent(first.body.metadata.continue)}`;
  t.deepEqual([namesOf(first), namesOf(await reader.get(next))], [['a', 'b'], ['c']]);
  t.is(reader.caches.loaded(TYPE), undefined);
  await stage.clock.advance(30_000);
  t.deepEqual(namesOf(await reader.get(next)), ['c']);
  t.deepEqual(namesOf(await reader.get(SHOP)), ['a', 'b']);
});

test("a copy has the namespace's changes from during its load, and no others", async (t) => {
  const { stage, writer, reader } = await startGateway(100_000);
  const load = stage.store.load.bind(stage.store);
  stage.store.load = async function* (...parameters) {
    yield* load(...parameters);
    for (const name of ['shop/d', 'shops/b']) await writer.put(name);
  };
  const copy = await reader.caches.forNamespace(TYPE, { namespace: 'shop', limit: 0 });
  t.deepEqual([copy?.list().map(({ key }) => key), copy?.revision], [['shop/a', 'shop/b', 'shop/c', 'shop/d'], 7]);
});

test('the cache is loaded for a small type, without an index, and after lists that have cost as much', async (t) => {
  for (const [total, directLists] of [
    [100, 0],
    [undefined, 0],
    [2_000, 37],
  ] as const) {
    const { reader } = await startGateway(total);
    let lists = 0;
    for (; !reader.caches.loaded(TYPE) && lists < 100; lists++) await reader.get(SHOP);
    t.is(lists, directLists + 1);
  }
});

test('a copy that avoids a loaded cache is not read from a store that the cache knows to be replaced', async (t) => {
  const [{ stage, reader }, replaced] = [await startGateway(4), (await startGateway(4)).stage.store];
  const copy = () => reader.caches.forNamespace(TYPE, { namespace: 'shop', limit: 0, avoidsCache: true });
  const cache = await reader.caches.of(TYPE);
  t.is((await copy())?.size, 3);
  await stage.restart('second');
  await cache.fresh();
  for (const read of ['newest', 'generations', 'load', 'readLog'] as const)
    Object.assign(stage.store, { [read]: replaced[read].bind(replaced) });
  t.is(await copy(), undefined);
});
