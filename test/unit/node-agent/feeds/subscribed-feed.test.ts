import test from 'ava';
import { SubscribedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import type { FeedSnapshot } from '../../../../schemas/messages/node-link-feeds.js';
import { runtimeHandlers } from '../../../../schemas/messages/node-feeds.js';

const page = (number: number, items: FeedSnapshot<string>['items'], more: Partial<FeedSnapshot> = {}) =>
  ({
    kind: 'snapshot',
    feed: runtimeHandlers.name,
    replaces: [''],
    position: 'p1',
    page: number,
    pages: 2,
    ...more,
    items,
  }) satisfies FeedSnapshot<string>;

/** A feed at position `p1` with the handlers a and b. */
function heardFeed(): SubscribedFeed<string> {
  const heard = new SubscribedFeed(runtimeHandlers);
  heard.setFollowed(true);
  heard.receive(page(1, [['b', 'runsc']]));
  heard.receive(page(0, [['a', 'runc']]));
  return heard;
}

test('a snapshot applies once all its pages have arrived, in any order', (t) => {
  const heard = new SubscribedFeed(runtimeHandlers);
  heard.setFollowed(true);
  heard.receive(page(1, [['b', 'runsc']]));
  t.deepEqual([heard.position, heard.get('b')], ['', undefined]);
  heard.receive(page(0, [['a', 'runc']]));
  t.deepEqual([heard.position, heard.get('a'), heard.get('b')], ['p1', 'runc', 'runsc']);
});

test('pages of two snapshots do not mix', (t) => {
  const heard = new SubscribedFeed(runtimeHandlers);
  heard.receive(page(0, [['a', 'old']]));
  heard.receive(page(1, [['b', 'runsc']], { position: 'p2' }));
  t.is(heard.position, '');
  heard.receive(page(0, [['a', 'runc']], { position: 'p2' }));
  t.deepEqual([heard.position, heard.items.get('a')], ['p2', 'runc']);
});

test('a snapshot meant for another position is ignored, so it cannot overwrite newer data', (t) => {
  const heard = heardFeed();
  heard.receive(page(0, [], { pages: 1, position: 'p0' }));
  t.deepEqual([heard.position, heard.get('a')], ['p1', 'runc']);
});

test('a diff is applied in sequence, ignored if repeated and rejected after a gap', (t) => {
  const heard = heardFeed();
  const difference = {
    kind: 'difference',
    after: 'p1',
    position: 'p2',
    changed: [['c', 'kata']],
    gone: ['a'],
  } as const;
  t.true(heard.receive(difference));
  t.deepEqual([...heard.items.keys()], ['b', 'c']);
  t.true(heard.receive(difference));
  t.false(heard.receive({ ...difference, after: 'p3', position: 'p4' }));
  t.is(heard.position, 'p2');
});

test('a feed that the host does not follow returns no items, as they could be stale', (t) => {
  const heard = heardFeed();
  heard.setFollowed(false);
  t.is(heard.get('a'), undefined);
});

test('listeners receive the keys that may have changed, including those that a snapshot removes', (t) => {
  const heard = heardFeed();
  const told: (readonly string[])[] = [];
  const end = heard.onChange((keys) => told.push(keys));
  const next = { kind: 'difference', after: 'p1', position: 'p2', changed: [['c', 'kata']], gone: ['a'] } as const;
  heard.receive(next);
  heard.receive(next);
  heard.receive(page(0, [['d', 'runc']], { replaces: ['p2'], position: 'p3', pages: 1 }));
  end();
  heard.receive({ ...next, after: 'p3', position: 'p4' });
  t.deepEqual(told, [
    ['c', 'a'],
    ['d', 'b', 'c'],
  ]);
});
