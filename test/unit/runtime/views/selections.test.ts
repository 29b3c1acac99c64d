/** Lists and watches use indexes, and must give what a scan of all objects gives. */
import test from 'ava';
import type { CacheEntry, PageQuery } from '../../../../runtime/views/resource-cache.js';
import { Selection } from '../../../../gateway/selection.js';
import { WatcherGroups } from '../../../../gateway/watch/watcher-groups.js';
import type { Watcher } from '../../../../gateway/watch/watcher.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { encodeCanonical } from '../../../../schemas/meta/canonical.js';
import { fc } from '../../../harness/fast-check.js';
import { FeedStage, Reader, receivedEvents } from './feed-stage.js';

interface Write {
  readonly namespace: string;
  readonly name: string;
  readonly node: string;
  readonly app?: string;
  readonly isDelete?: boolean;
}

async function aPodCache() {
  const cache = await new Reader(new FeedStage(), 0).caches.of('pods');
  const write = ({ namespace, name, node, app = 'x', isDelete }: Write) => {
    const key = `${namespace}/${name}`;
    const metadata = { uid: key, creationTimestamp: '2026-01-01T00:00:00Z', namespace, name, labels: { app } };
    const bytes = encodeCanonical({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName: node } } as never);
    const kind = isDelete && cache.get(key) ? 'delete' : 'put';
    cache.applyCommits([{ kind, storeGeneration: 0, revision: cache.revision + 1, key, bytes }]);
  };
  return { cache, write };
}

const select = (fieldSelector: string, namespace?: string, labelSelector = '') =>
  new Selection(kindByType('pods')!, { namespace, fieldSelector, labelSelector });
const aWatcher = (selection: Selection) => ({ groupId: selection.id, options: { selection } }) as Watcher;
const namesOf = (entries: readonly CacheEntry[]) => entries.map(({ key, revision }) => `${key}@${revision}`);

const writes = fc.array(
  fc.record({
    namespace: fc.constantFrom('a', 'a-b', 'a0'),
    name: fc.integer({ min: 0, max: 20 }).map((number) => `p${number}`),
    node: fc.constantFrom('', 'n1', 'n2'),
    app: fc.constantFrom('x', 'y'),
    isDelete: fc.boolean(),
  }),
  { maxLength: 80, size: 'max' },
);
const selections = ['', 'spec.nodeName=n1', 'spec.nodeName=', 'spec.nodeName!=n1', 'metadata.name=p1'].flatMap(
  (fields) => [undefined, 'a'].flatMap((namespace) => ['', 'app=x'].map((labels) => select(fields, namespace, labels))),
);

test('the pages of a list are its objects at the first revision, whatever is written between them', async (t) => {
  const batches = fc.array(writes, { minLength: 3, maxLength: 6 });
  const inputs = [batches, fc.constantFrom(...selections), fc.integer({ min: 1, max: 7 }), fc.boolean()] as const;
  const property = fc.asyncProperty(...inputs, async ([first, ...later], selection, limit, listsAll) => {
    const { cache, write } = await aPodCache();
    const scan = () => [...cache.entries()].sort((a, b) => (a.key < b.key ? -1 : 1));
    const matching = () => namesOf(scan().filter((entry) => selection.matches(entry)));
    first!.forEach(write);
    const [expected, version] = [matching(), { storeGeneration: 0, revision: cache.revision }];
    const [whole, before] = [listsAll ? cache.list() : scan(), namesOf(scan())];
    const listed: string[] = [];
    let after: string | undefined;
    do {
      const page = (await cache.pageAt(version, { ...selection.toQuery(), limit, ...(after && { after }) }))!;
      listed.push(...namesOf(page.entries));
      after = page.next;
      t.is(after === undefined, listed.length === expected.length);
      if (!selection.hasSelectors) t.is(page.remaining, expected.length - listed.length);
      later.shift()?.forEach(write);
      t.deepEqual(namesOf(cache.page(selection.toQuery()).entries), matching());
    } while (after !== undefined);
    t.deepEqual(listed, expected);
    t.deepEqual(namesOf(whole), before);
  });
  await fc.assert(property, { numRuns: 150 });
});

test('each watch is offered every change that it matches, once and in order', async (t) => {
  const watchers = selections.map(aWatcher);
  const groups = new WatcherGroups();
  for (const watcher of watchers) groups.add(watcher);
  const property = fc.asyncProperty(writes, async (batch) => {
    const { cache, write } = await aPodCache();
    batch.forEach(write);
    const changes = (await cache.since(0))!;
    const deliveries = [...groups.route(changes)];
    for (const watcher of watchers) {
      const eventsIn = (some: typeof changes) =>
        some.filter((change) => watcher.options.selection.eventOf(change)).map(({ revision }) => revision);
      t.deepEqual(eventsIn(deliveries.flatMap(([to, some]) => (to.has(watcher) ? some : []))), eventsIn(changes));
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

test('a list tests only the pods of its node, namespace or page, and a change reaches only its own watches', async (t) => {
  const { cache, write } = await aPodCache();
  for (let i = 0; i < 1_000; i++) write({ namespace: `team-${i % 50}`, name: `p${i}`, node: `n${i % 100}` });
  const tested = (query: PageQuery) => {
    let count = 0;
    cache.page({ ...query, matches: () => ++count > 0 });
    return count;
  };
  t.deepEqual([select('spec.nodeName=n7').toQuery(), { namespace: 'team-7' }, { limit: 5 }].map(tested), [10, 20, 6]);
  const groups = new WatcherGroups();
  for (let i = 0; i < 100; i++)
    for (const selection of [select(`spec.nodeName=n${i}`), select('', `team-${i}`)]) groups.add(aWatcher(selection));
  t.is([...groups.route((await cache.since(999))!)].length, 2);
});

/** A watch of one name, which ten flushes of other objects have skipped. The log keeps only the last few. */
async function anIdleWatch() {
  const stage = new FeedStage({ logEntriesMax: 3 });
  const writer = await stage.writer();
  const reader = await stage.reader();
  const sink = await reader.watch('fieldSelector=metadata.name%3Dmine');
  const backup = stage.store.backup();
  for (let i = 0; i < 10; i++) await writer.put(`other-${i}`);
  await stage.clock.advance(100);
  return { stage, writer, reader, sink, backup };
}

test('a watch that no change has matched continues after a reload, although the log is trimmed', async (t) => {
  const { stage, writer, reader, sink } = await anIdleWatch();
  await reader.cache.load();
  t.is(await reader.cache.since(1), undefined);
  const revision = await writer.put('mine');
  await stage.clock.advance(100);
  t.deepEqual(receivedEvents(sink), [`ADDED mine@${revision}`]);
});

test('such a watch expires if the store loses the changes that it has passed', async (t) => {
  const { stage, writer, sink, backup } = await anIdleWatch();
  await stage.restart('second', backup);
  await writer.claim();
  await writer.put('mine');
  await stage.clock.advance(100);
  t.deepEqual(receivedEvents(sink), ['ERROR 410']);
});
