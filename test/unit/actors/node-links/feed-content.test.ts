import test from 'ava';
import { FeedContent } from '../../../../actors/node-links/feeds/feed-content.js';
import type { ChangeListener, ResourceCaches } from '../../../../runtime/views/resource-cache.js';
import type { FeedDifference, NodeFeed } from '../../../../schemas/messages/node-link-feeds.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { recordSkippedItems } from '../../../harness/stage/skipped-items.js';

const texts: NodeFeed<string> = { name: 'texts', type: 'texts', project: ({ text }) => text as string | undefined };

type Texts = Readonly<Record<string, string | undefined>>;

async function contentOf(objects: Texts, feed = texts) {
  let listener: ChangeListener = () => {};
  const entries = Object.entries(objects).map(([key, text]) => ({ key, object: { text } }));
  const cache = { list: () => entries, subscribe: (one: ChangeListener) => (listener = one) };
  const caches = { of: () => Promise.resolve(cache) } as unknown as ResourceCaches;
  const clock = new ManualClock();
  const content = new FeedContent(feed, caches, clock);
  await content.load();
  const differences: FeedDifference[] = [];
  content.onDifference((difference) => differences.push(difference));
  /** An undefined value deletes the key. */
  const change = (changed: Texts) => {
    const events = Object.entries(changed).map(([key, text]) => {
      const kind = text === undefined ? 'deleted' : 'modified';
      return { kind, key, entry: { key, object: { text } } };
    });
    listener(events as unknown as Parameters<ChangeListener>[0]);
    return differences.splice(0);
  };
  return { content, clock, change, position: () => content.snapshot([])[0]!.position };
}

test('hosts compute the same position for the same content, regardless of its history', async (t) => {
  const one = await contentOf({ a: '1', b: '2' });
  const other = await contentOf({ b: '9', c: '3' });
  t.not(one.position(), other.position());
  other.change({ c: undefined, b: '2' });
  other.change({ a: '1' });
  t.is(one.position(), other.position());
});

test('a change that leaves the projection the same produces no difference', async (t) => {
  const { change } = await contentOf({ a: '1' });
  t.deepEqual(change({ a: '1' }), []);
  t.like(change({ a: '2', b: '1' }), {
    length: 1,
    0: {
      changed: [
        ['a', '2'],
        ['b', '1'],
      ],
      gone: [],
    },
  });
});

test('a difference that is too large for one message is split into a chain', async (t) => {
  const { change, position } = await contentOf({});
  const before = position();
  const large = Object.fromEntries(['a', 'b', 'c'].map((key) => [key, key.repeat(200_000)]));
  const differences = change(large);
  t.is(differences.length, 3);
  t.deepEqual(
    differences.map(({ after }) => after),
    [before, ...differences.slice(0, 2).map((difference) => difference.position)],
  );
  t.is(differences.at(-1)!.position, position());
});

test('an agent counts as having missed a change only after one second', async (t) => {
  const { content, clock, change, position } = await contentOf({ a: '1' });
  const before = position();
  change({ a: '2' });
  t.false(content.hasGapAt(before));
  await clock.advance(1_001);
  t.true(content.hasGapAt(before));
  t.false(content.hasGapAt(position()));
});

test('the feed of a custom resource is empty until its CRD is served', async (t) => {
  let defined: ChangeListener = () => {};
  let [isServed, follow]: [boolean, ChangeListener] = [false, () => {}];
  const definitions = { get: () => undefined, subscribe: (one: ChangeListener) => (defined = one) };
  const custom = {
    list: () => [{ key: 'a', object: { text: '1' } }],
    subscribe: (one: ChangeListener) => (follow = one),
  };
  const of = async (type: string) => {
    if (type !== 'texts') return definitions;
    if (!isServed) throw new Error('no such type');
    return custom;
  };
  const content = new FeedContent({ ...texts, isCustom: true }, { of } as unknown as ResourceCaches, new ManualClock());
  await content.load();
  const changed: unknown[] = [];
  content.onDifference((difference) => changed.push(...difference.changed));
  const tell = async (listener: ChangeListener, event: object) => {
    listener([event] as unknown as Parameters<ChangeListener>[0]);
    await new Promise(setImmediate);
  };
  await tell(defined, { kind: 'created', key: 'texts' });
  t.deepEqual(changed, []);
  isServed = true;
  await tell(defined, { kind: 'modified', key: 'texts' });
  await tell(defined, { kind: 'modified', key: 'texts' });
  t.deepEqual(changed, [['a', '1']]);
  await tell(follow, { kind: 'created', key: 'b', entry: { key: 'b', object: { text: '2' } } });
  t.deepEqual(changed.at(-1), ['b', '2']);
});

test.serial('an object that cannot be projected keeps its item, and the others change', async (t) => {
  const skipped = recordSkippedItems(t);
  const { change } = await contentOf({ a: '1', b: '1' }, { ...texts, project: ({ text }) => String(BigInt(text)) });
  t.like(change({ a: 'bad', b: '2' }), [{ changed: [['b', '2']], gone: [] }]);
  t.deepEqual([...skipped], ['node-feed: texts/a']);
});
