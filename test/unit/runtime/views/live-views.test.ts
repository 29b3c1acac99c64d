import test from 'ava';
import type { ChangeEvent } from '../../../../runtime/views/change.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import type { ChangeListener } from '../../../../runtime/views/resource-cache.js';
import type { ViewSpec } from '../../../../runtime/views/view.js';
import { pinnedCaches } from '../../../harness/stage/pinned-caches.js';
import { recordSkippedItems } from '../../../harness/stage/skipped-items.js';

interface Item {
  readonly node: string;
}

const spec: ViewSpec<Item> = {
  type: 'pods',
  project: (object) => ({ node: object['spec'].nodeName }),
  indexes: { node: ({ node }) => [node] },
};

/** A fake cache that only delivers changes. */
function changing() {
  let tell: ChangeListener = () => {};
  const cache = {
    list: () => [],
    subscribe: (listener: ChangeListener) => {
      tell = listener;
    },
  };
  const caches = pinnedCaches({ of: async () => cache as never, loaded: () => cache as never });
  let revision = 0;
  const put = (key: string, nodeName: string) =>
    tell([
      {
        kind: 'modified',
        key,
        revision: ++revision,
        entry: { object: { spec: { nodeName } } },
      } as unknown as ChangeEvent,
    ]);
  const remove = (key: string) => tell([{ kind: 'deleted', key, revision: ++revision } as unknown as ChangeEvent]);
  return { caches, put, remove };
}

test('a listener for an index value receives only items that enter, change within or leave that value', async (t) => {
  const { caches, put, remove } = changing();
  const view = await new LiveViews(caches).of(spec);
  const heard: string[] = [];
  const end = view.onChangeOf('node', 'a', ({ key, before, after }) =>
    heard.push(`${key}: ${before?.node} → ${after?.node}`),
  );
  put('one', 'a');
  put('two', 'b');
  put('one', 'a');
  put('one', 'b');
  put('two', 'a');
  remove('two');
  remove('one');
  t.deepEqual(heard, ['one: undefined → a', 'one: a → a', 'one: a → b', 'two: b → a', 'two: a → undefined']);
  end();
  put('three', 'a');
  t.is(heard.length, 5);
});

test('each view has the index `key`', async (t) => {
  const { caches, put, remove } = changing();
  const view = await new LiveViews(caches).of(spec);
  const heard: string[] = [];
  view.onChangeOf('key', 'one', ({ key }) => heard.push(key));
  put('one', 'a');
  put('two', 'a');
  remove('one');
  t.deepEqual(heard, ['one', 'one']);
});

test('an object that a view excludes by its fields is not parsed, and is removed from the view', async (t) => {
  let tell: ChangeListener = () => {};
  const cache = { list: () => [], subscribe: (listener: ChangeListener) => (tell = listener) };
  const caches = pinnedCaches({ of: async () => cache as never, loaded: () => cache as never });
  const bound = {
    ...spec,
    concerns: (_: unknown, fields: Readonly<Record<string, string>>) => Boolean(fields['spec.nodeName']),
  };
  const view = await new LiveViews(caches).of(bound);
  let parsed = 0;
  const put = (nodeName: string) => {
    const entry = {
      fields: nodeName ? { 'spec.nodeName': nodeName } : undefined,
      get object() {
        parsed++;
        return { spec: { nodeName } };
      },
    };
    tell([{ kind: 'modified', key: 'one', revision: 1, entry } as unknown as ChangeEvent]);
  };
  put('');
  t.is(parsed, 0);
  put('a');
  t.deepEqual([...view.by('node', 'a')], [{ node: 'a' }]);
  put('');
  t.deepEqual([parsed, view.size, [...view.by('node', 'a')]], [1, 0, []]);
});

test('a view does not read excluded objects, and reads only the ties if it needs nothing else', async (t) => {
  const entry = (key: string) => ({
    key,
    get ties() {
      return { uid: `uid of ${key}` };
    },
    get object(): never {
      throw new Error('the whole object was asked for');
    },
  });
  const cache = { list: () => [entry('a/one'), entry('a/two')], subscribe: () => {} };
  const caches = pinnedCaches({ of: async () => cache as never, loaded: () => cache as never });
  const view = await new LiveViews(caches).of<string>({
    type: 'pods',
    ofTies: ({ uid }) => uid,
    concerns: (key) => key === 'a/one',
    project: ({ metadata }) => metadata.uid,
  });
  t.deepEqual([...view.all()], [['a/one', 'uid of a/one']]);
});

test('views that start together share one parse per object, up to a limit', async (t) => {
  for (const [count, expected] of [
    [5_000, 5_000],
    [9_000, 8_192 + 3 * 808],
  ] as const) {
    let parses = 0;
    const entries = Array.from({ length: count }, (_, i) => ({
      key: `pod-${i}`,
      get object() {
        parses++;
        return { spec: { nodeName: `node-${i}` } };
      },
    }));
    const cache = { list: () => entries, subscribe: () => {} };
    const views = new LiveViews(pinnedCaches({ of: async () => cache as never, loaded: () => cache as never }));
    for (const own of [{ ...spec }, { ...spec }, { ...spec }])
      t.deepEqual((await views.of(own)).get('pod-4321'), { node: 'node-4321' });
    t.is(parses, expected);
  }
});

function refuseBad(node: string): string {
  if (node === 'bad') throw new Error('malformed');
  return node;
}

test.serial('an object that cannot be projected is named, and never looks deleted', async (t) => {
  const skipped = recordSkippedItems(t);
  const { caches, put, remove } = changing();
  const view = await new LiveViews(caches).of({ type: 'pods', project: (pod) => refuseBad(pod['spec'].nodeName) });
  put('old', 'a');
  const heard: string[] = [];
  view.onChange(({ key, after }) => heard.push(`${key} ${after}`));
  put('old', 'bad');
  put('new', 'bad');
  put('other', 'a');
  t.deepEqual(heard, ['other a']);
  t.is(view.get('old'), 'a');
  t.throws(() => view.get('new'), { message: 'cannot read pods new: malformed' });
  t.deepEqual([...skipped], ['view: pods/old', 'view: pods/new']);
  put('old', 'b');
  remove('new');
  t.deepEqual([view.get('old'), view.get('new'), view.unreadable?.size], ['b', undefined, 0]);
});

test.serial('an index or a listener that throws for one object affects no other', async (t) => {
  const skipped = recordSkippedItems(t);
  const { caches, put } = changing();
  const view = await new LiveViews(caches).of<Item>({ ...spec, indexes: { node: ({ node }) => [refuseBad(node)] } });
  const heard: string[] = [];
  view.onChange(({ after }) => refuseBad(after!.node));
  view.onChange(({ key }) => heard.push(key));
  put('one', 'bad');
  put('two', 'a');
  t.is([...view.by('node', 'a')].length, 1);
  t.deepEqual(heard, ['one', 'two']);
  t.deepEqual([...skipped], ['view-listener: pods/one', 'view: pods/one']);
  put('one', 'a');
  t.deepEqual([[...view.by('node', 'a')].length, view.unreadable?.size], [2, 0]);
});
