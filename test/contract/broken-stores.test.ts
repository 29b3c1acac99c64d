import test from 'ava';
import { BROKEN_RESTARTS, BROKEN_STORES, openBroken } from './broken-stores.js';
import { openMemory } from './memory-stage.js';
import { check, type OpenStage, STORE_PROMISES } from './snapshot-store.js';

/** Returns the titles of the contract checks that a store fails. */
async function broken(open: OpenStage): Promise<string[]> {
  const titles: string[] = [];
  for (const promise of STORE_PROMISES) await check(promise, open).catch(() => titles.push(promise.title));
  return titles;
}

for (const store of BROKEN_STORES) {
  test(`the contract notices a store that ${store.what}`, async (t) => {
    const titles = await broken(openBroken(openMemory, store));
    t.true(titles.length > 0);
    t.true(titles.length < STORE_PROMISES.length / 2, 'unrelated checks still pass');
  });
}

for (const { what, wrap } of BROKEN_RESTARTS) {
  test(`the contract notices a store that ${what}`, async (t) => {
    t.true((await broken(wrap(openMemory))).length > 0);
  });
}

test('each contract check fails for at least one broken store', async (t) => {
  const flawed = [
    ...BROKEN_STORES.map((store) => openBroken(openMemory, store)),
    ...BROKEN_RESTARTS.map(({ wrap }) => wrap(openMemory)),
  ];
  const caught = new Set((await Promise.all(flawed.map(broken))).flat());
  t.deepEqual(
    STORE_PROMISES.map(({ title }) => title).filter((title) => !caught.has(title)),
    [],
  );
});
