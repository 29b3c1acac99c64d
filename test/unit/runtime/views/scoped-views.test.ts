import test from 'ava';
import type { ChangeEvent } from '../../../../runtime/views/change.js';
import { ScopedViews } from '../../../../runtime/views/scoped-views.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import type { ChangeListener } from '../../../../runtime/views/resource-cache.js';
import type { ViewSpec } from '../../../../runtime/views/view.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { pinnedCaches } from '../../../harness/stage/pinned-caches.js';

const names: ViewSpec<string> = { type: 'pods', project: ({ metadata }) => metadata.name };

/** A cache that tracks its subscribers. */
function followed() {
  const listeners = new Set<ChangeListener>();
  const cache = {
    list: () => [],
    subscribe: (listener: ChangeListener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  const caches = pinnedCaches({ of: async () => cache as never, loaded: () => cache as never });
  const put = (name: string) => {
    const change = { kind: 'added', key: name, revision: 1, entry: { object: { metadata: { name } } } };
    for (const listener of listeners) listener([change as unknown as ChangeEvent]);
  };
  return { caches, listeners, put };
}

test('a view is closed some time after its last scope closes', async (t) => {
  const { caches, listeners, put } = followed();
  const clock = new ManualClock();
  const views = new LiveViews(caches, clock);
  const [one, other] = [new ScopedViews(views), new ScopedViews(views)];
  const view = await one.of(names);
  t.is(await one.of(names), view);
  t.is(await other.of(names), view);
  one.close();
  await clock.advance(60_000);
  put('a');
  t.deepEqual([...view.all()], [['a', 'a']]);
  other.close();
  await clock.advance(5_000);
  t.is(listeners.size, 1);
  await clock.advance(5_000);
  t.is(listeners.size, 0);
});

test('a view that is requested again in time is reused and up to date', async (t) => {
  const { caches, listeners, put } = followed();
  const clock = new ManualClock();
  const views = new LiveViews(caches, clock);
  const first = new ScopedViews(views);
  const view = await first.of(names);
  first.close();
  await clock.advance(5_000);
  put('a');
  t.is(await new ScopedViews(views).of(names), view);
  await clock.advance(60_000);
  t.deepEqual([listeners.size, view.size], [1, 1]);
});

test('a view with an unscoped user stays open after its scopes close', async (t) => {
  const { caches, listeners } = followed();
  const clock = new ManualClock();
  const views = new LiveViews(caches, clock);
  const lent = new ScopedViews(views);
  await lent.of(names);
  await views.of(names);
  lent.close();
  await clock.advance(60_000);
  t.is(listeners.size, 1);
});

test('a borrowed view is closed after its last use has ended, failed or lost its scope', async (t) => {
  const { caches, listeners } = followed();
  const clock = new ManualClock();
  const views = new ScopedViews(new LiveViews(caches, clock));
  const openLater = () => clock.advance(60_000).then(() => listeners.size);
  await views.borrow(names, async () => {
    await t.throwsAsync(views.borrow(names, () => Promise.reject(new Error('failed'))));
    t.is(await openLater(), 1);
  });
  t.is(await openLater(), 0);
  void views.borrow(names, () => new Promise(() => {}));
  t.is(await openLater(), 1);
  views.close();
  t.is(await openLater(), 0);
});

test('the views of deleted types do not accumulate in a scope', async (t) => {
  const clock = new ManualClock();
  const open = new Set<string>();
  const aCache = (type: string) => ({ list: () => [], subscribe: () => (open.add(type), () => open.delete(type)) });
  const defined = new Map<string, never>();
  const caches = pinnedCaches({ of: async (type) => defined.get(type)!, loaded: (type) => defined.get(type) });
  const views = new ScopedViews(new LiveViews(caches, clock));
  for (const type of ['pods', 'a.example', 'b.example', 'secrets']) {
    defined.set(type, aCache(type) as never);
    await views.of({ ...names, type });
    if (type.endsWith('.example')) defined.delete(type);
  }
  await clock.advance(60_000);
  t.deepEqual([...open], ['pods', 'secrets']);
});
