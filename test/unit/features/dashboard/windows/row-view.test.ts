import test from 'ava';
import { Selection } from '../../../../../gateway/selection.js';
import type { ViewQuery } from '../../../../../features/dashboard/windows/row-view.js';
import { RowViews } from '../../../../../features/dashboard/windows/row-views.js';
import { insertInSlices, sortByValue, sortInSlices } from '../../../../../features/dashboard/windows/sliced-sort.js';
import type { Sliced } from '../../../../../runtime/process/slicer.js';
import { WindowLines } from '../../../../../features/dashboard/windows/window-lines.js';
import { kinds } from '../../../../../schemas/kind-registry.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { applyWindowChange, type Window } from '../../../../../schemas/windows/window.js';
import { fc } from '../../../../harness/fast-check.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { pinnedCaches } from '../../../../harness/stage/pinned-caches.js';
import { FakeCache } from '../../../../harness/stage/gateway-fakes.js';

const definition = kinds.find(({ type }) => type === 'pods')!;

const podFacts = fc.record({
  namespace: fc.constantFrom('a', 'a-b', 'b'),
  name: fc.constantFrom('p1', 'p10', 'p2', '9', '10', 'web'),
  app: fc.constantFrom('x', 'y'),
  node: fc.constantFrom('Node-1', 'node-2'),
  status: fc.constantFrom('Pending', 'Failed', 'Succeeded'),
  restarts: fc.constantFrom(0, 2, 10),
  day: fc.integer({ min: 1, max: 3 }),
});
type PodFacts = typeof podFacts extends fc.Arbitrary<infer T> ? T : never;

const keyOf = ({ namespace, name }: PodFacts) => `${namespace}/${name}`;

function aPod({ namespace, name, app, node, status, restarts, day }: PodFacts): KubeObject {
  const creationTimestamp = `2025-12-0${day}T00:00:00Z`;
  const metadata = { resourceVersion: '', name, namespace, uid: name, creationTimestamp, labels: { app } };
  const containerStatuses = [{ name: 'c', restartCount: restarts }];
  const spec = { nodeName: node, containers: [{ name: 'c' }] };
  return { kind: 'Pod', apiVersion: 'v1', metadata, spec, status: { phase: status, containerStatuses } };
}

const SORT_VALUES: Record<string, (pod: PodFacts) => number | string> = {
  '': () => 0,
  Name: ({ name }) => name,
  Restarts: ({ restarts }) => restarts,
  Age: ({ day }) => -day,
  Node: ({ node }) => node,
  Health: ({ status }) => ['Failed', 'Pending', 'Succeeded'].indexOf(status),
};

const queries = fc.record({
  namespaces: fc.constantFrom(undefined, ['b'], ['a', 'a-b']),
  app: fc.constantFrom(undefined, 'x'),
  search: fc.constantFrom('', '', 'NODE-1', 'p1 node-2'),
  statuses: fc.constantFrom([], [], ['Failed'], ['Failed', 'Pending']),
  sortBy: fc.constantFrom(...Object.keys(SORT_VALUES)),
  isDescending: fc.boolean(),
  offset: fc.nat(3),
  limit: fc.nat(12),
});
type TestQuery = typeof queries extends fc.Arbitrary<infer T> ? T : never;

function sortAndSlice(all: Iterable<PodFacts>, query: TestQuery) {
  const compare = <T>(a: T, b: T) => (a < b ? -1 : a > b ? 1 : 0);
  const words = query.search.toLowerCase().split(' ');
  const matching = [...all]
    .filter((pod) => (query.namespaces as string[] | undefined)?.includes(pod.namespace) ?? true)
    .filter((pod) => pod.app === (query.app ?? pod.app))
    .filter((pod) => words.every((word) => `${keyOf(pod)} ${pod.node}`.toLowerCase().includes(word)));
  const value = SORT_VALUES[query.sortBy]!;
  const sorted = matching
    .filter(({ status }) => query.statuses.length === 0 || (query.statuses as readonly string[]).includes(status))
    .sort((a, b) => compare(value(a), value(b)) || compare(keyOf(a), keyOf(b)));
  const rows = (query.isDescending ? sorted.toReversed() : sorted).slice(query.offset, query.offset + query.limit);
  return {
    total: sorted.length,
    counts: [...Map.groupBy(matching, ({ status }) => status)]
      .map(([status, { length }]) => `${status} ${length}`)
      .sort(),
    rows: rows.map((pod) => `${keyOf(pod)} ${pod.status} ${pod.restarts} ${pod.node}`),
  };
}

/** Every slice ends at its first pause point, and runs only when the test says so. */
class SlicedStage {
  readonly cache = new FakeCache();
  readonly clock = new ManualClock();
  readonly views: RowViews;
  holds = 0;
  readonly #turns: (() => void)[] = [];

  constructor(rowsMax?: number) {
    let elapsedMs = 0;
    const clock = { now: () => 0, monotonic: () => (elapsedMs += 10), after: this.clock.after.bind(this.clock) };
    const hold = () => {
      this.holds++;
      return () => void this.holds--;
    };
    const caches = { ...pinnedCaches({ of: async () => this.cache, loaded: () => this.cache }), hold };
    this.views = new RowViews({ caches, clock, turn: { afterThisTurn: (fn) => this.#turns.push(fn) } }, rowsMax);
  }

  open(query: Partial<ViewQuery> & { app?: string }, closed = new AbortController().signal, user = 'alice') {
    const labelSelector = query.app ? `app=${query.app}` : '';
    const selection = new Selection(definition, { namespace: undefined, labelSelector, fieldSelector: '' });
    const whole = { namespaces: undefined, search: '', statuses: [], sortBy: '', ...query, selection };
    return this.views.open({ definition, cache: this.cache }, whole, { user, onChange: () => {}, closed });
  }

  /** Calls `between` before each slice. */
  async finish<T>(work: Promise<T>, between = () => {}): Promise<T> {
    let isDone = false;
    void work.finally(() => (isDone = true));
    while (!isDone) {
      await Promise.resolve();
      if (this.#turns.length > 0) between();
      this.#turns.shift()?.();
    }
    return work;
  }
}

test('a window that follows its changes equals sorting and slicing a list, also if objects change between slices', async (t) => {
  const writes = fc.array(fc.record({ pod: podFacts, isDelete: fc.constantFrom(false, false, true) }), {
    size: 'medium',
    maxLength: 25,
  });
  const rounds = fc.array(fc.record({ before: writes, during: writes }), { minLength: 1, maxLength: 4 });
  const property = fc.asyncProperty(queries, rounds, async (query, steps) => {
    const [stage, pods] = [new SlicedStage(), new Map<string, PodFacts>()];
    const write = ({ pod, isDelete }: { pod: PodFacts; isDelete: boolean }) => {
      if (!isDelete) stage.cache.put(aPod(pods.set(keyOf(pod), pod).get(keyOf(pod))!));
      else if (pods.delete(keyOf(pod))) stage.cache.remove(keyOf(pod));
    };
    const view = stage.open(query);
    const lines = new WindowLines(view.index, { ...query, view: undefined as never });
    let window: Window = { kind: 'Window', nowMs: 0, columns: [], scope: {}, offset: 0, total: 0, rows: [] };
    const update = async (between?: () => void) => {
      const content = await stage.finish(view.refresh(), between);
      t.is(new Set(content.rows.map(({ key }) => key)).size, content.rows.length);
      const change = lines.changeFor(content);
      if (change) window = applyWindowChange(window, change);
    };
    for (const { before, during } of steps) {
      before.forEach(write);
      const pending = [...during];
      await update(() => pending.splice(0, 1).forEach(write));
      await update();
      const rows = window.rows.map(({ key, status, cells }) =>
        [key, status, cells[3] as string, cells[6] as string].join(' '),
      );
      const counts = window.counts!.map(({ status, count }) => `${status} ${count}`).sort();
      t.deepEqual({ total: window.total, counts, rows }, sortAndSlice(pods.values(), query));
      t.is(lines.changeFor(await view.refresh()), undefined);
    }
  });
  await fc.assert(property, { numRuns: 150 });
});

function runCounting<T>(work: Sliced<T>): { result: T; pauses: number } {
  for (let pauses = 0; ; pauses++) {
    const step = work.next();
    if (step.done) return { result: step.value, pauses };
  }
}

test('the sliced sort is stable and pauses regularly, and inserting keeps the order', (t) => {
  const items = Array.from({ length: 10_001 }, (_, position) => ({ position, value: (position * 7_919) % 100 }));
  const compare = (a: { value: number }, b: { value: number }) => a.value - b.value;
  const { result, pauses } = runCounting(sortInSlices(items, compare));
  t.is(JSON.stringify(result), JSON.stringify(items.toSorted(compare)));
  t.true(pauses > 20);
  for (const modulus of [7, 9_000]) {
    const valueOf = ({ position }: { position: number }) => (position * 7_919) % modulus;
    const sorted = runCounting(sortByValue(items, valueOf, (a, b) => a - b)).result;
    t.is(JSON.stringify(sorted), JSON.stringify(items.toSorted((a, b) => valueOf(a) - valueOf(b))));
  }
  t.deepEqual(runCounting(insertInSlices([2, 4, 6], [1, 4, 5, 7], (a, b) => a - b)).result, [1, 2, 4, 5, 6, 7]);
});

const somePod = (name: string, namespace = 'a') =>
  aPod({ namespace, name, app: 'x', node: 'node-2', status: 'Pending', restarts: 0, day: 1 } as PodFacts);

test('only the objects of a view are parsed, and its preview precedes the parsing', async (t) => {
  const stage = new SlicedStage();
  for (const pod of [somePod('y'), somePod('x'), somePod('z', 'b')]) stage.cache.put(pod);
  const view = stage.open({ namespaces: ['a'] });
  const built = view.refresh();
  const keys = (await stage.finish(view.preview)).map(({ key }) => key);
  t.deepEqual(keys, ['a/x', 'a/y']);
  t.false(view.isBuilt);
  await stage.finish(built);
  t.is(view.index.size, 2);
});

test('a view is correct after more changes than it tracks', async (t) => {
  const stage = new SlicedStage();
  const view = stage.open({});
  await stage.finish(view.refresh());
  for (let i = 0; i < 300; i++) stage.cache.put(somePod(`p${i}`));
  t.is((await stage.finish(view.refresh())).rows.length, 300);
});

test('equal queries share a view, and the index holds its cache until a while after its last reader', async (t) => {
  const [stage, reader] = [new SlicedStage(), new AbortController()];
  const view = stage.open({}, reader.signal);
  t.is(stage.open({}, reader.signal), view);
  t.is(stage.open({ sortBy: 'Age' }, reader.signal).index, view.index);
  await stage.finish(view.refresh());
  stage.clock.jump(3_600_000);
  t.is(stage.holds, 1);
  reader.abort();
  stage.clock.jump(3_600_000);
  t.is(stage.holds, 0);
  t.not(stage.open({}).index, view.index);
});

test("beyond one user's share of rows, idle views are dropped and then new ones are rejected", async (t) => {
  const [stage, first] = [new SlicedStage(10), new AbortController()];
  for (const name of ['x', 'y']) stage.cache.put(somePod(name));
  await stage.finish(stage.open({ sortBy: 'Name' }, first.signal).refresh());
  t.throws(() => stage.open({ sortBy: 'Age' }), { code: 429 });
  t.notThrows(() => stage.open({ sortBy: 'Node' }, undefined, 'bob'));
  first.abort();
  t.notThrows(() => stage.open({ sortBy: 'Age' }));
});
