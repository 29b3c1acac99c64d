import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { StoreUnavailableError } from '../../../../runtime/snapshots/snapshot-store.js';
import { Watcher } from '../../../../gateway/watch/watcher.js';
import { WatchHubs } from '../../../../gateway/watch/watch-hubs.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';
import { aConfigMap, FakeCache, FakeSink, GatewayStage } from '../../../harness/stage/gateway-fakes.js';
import { recordSkippedItems } from '../../../harness/stage/skipped-items.js';

test('a watch without a resourceVersion sends existing objects, then each change once', async (t) => {
  const stage = new GatewayStage();
  stage.cache.put(aConfigMap('a'));
  const sink = await stage.watch('');
  stage.cache.put(aConfigMap('b'));
  stage.cache.put(aConfigMap('a', { x: 'y' }));
  await stage.settle();
  stage.cache.remove('default/a');
  await stage.settle();
  t.deepEqual(sink.summary, ['ADDED a', 'ADDED b', 'MODIFIED a', 'DELETED a']);
  t.is(sink.events.at(-1)?.object.metadata.resourceVersion, '5');
});

test('a resumed watch replays the log after its resourceVersion, then sends live changes', async (t) => {
  const stage = new GatewayStage();
  stage.cache.put(aConfigMap('a'));
  stage.cache.put(aConfigMap('b'));
  const sink = await stage.watch('resourceVersion=2');
  stage.cache.put(aConfigMap('c'));
  await stage.settle();
  t.deepEqual(sink.summary, ['ADDED b', 'ADDED c']);
});

test('changes that arrive while the log is read are neither lost nor repeated', async (t) => {
  const stage = new GatewayStage();
  const other = await stage.watch('');
  stage.cache.put(aConfigMap('a'));
  const response = await stage.request('GET', '/api/v1/configmaps?watch=1&resourceVersion=1');
  const sink = new FakeSink();
  response.run?.(sink);
  stage.cache.put(aConfigMap('b'));
  await stage.settle();
  stage.cache.put(aConfigMap('c'));
  await stage.settle();
  t.deepEqual(sink.summary, ['ADDED a', 'ADDED b', 'ADDED c']);
  t.deepEqual(other.summary, ['ADDED a', 'ADDED b', 'ADDED c']);
});

test('an object that starts or stops matching a selector is ADDED or DELETED', async (t) => {
  const stage = new GatewayStage();
  const sink = await stage.watch('labelSelector=app%3Dweb');
  stage.cache.put(aConfigMap('a'));
  stage.cache.put(aConfigMap('a', { app: 'web' }));
  stage.cache.put(aConfigMap('a', { app: 'web', x: 'y' }));
  stage.cache.put(aConfigMap('a', { app: 'db' }));
  stage.cache.remove('default/a');
  await stage.settle();
  t.deepEqual(sink.summary, ['ADDED a', 'MODIFIED a', 'DELETED a']);
  t.deepEqual(
    sink.events.at(-1)?.object.metadata.labels,
    { app: 'web', x: 'y' },
    'the event has the state that the client last saw',
  );
});

test('a compacted resourceVersion gets one ERROR event with a 410 Status, then a clean close', async (t) => {
  const stage = new GatewayStage();
  stage.cache.put(aConfigMap('a'));
  stage.cache.put(aConfigMap('b'));
  stage.cache.forgotten = 3;
  const sink = await stage.watch('resourceVersion=2');
  t.deepEqual(sink.summary, ['ERROR Expired']);
  t.is(sink.events[0]?.object.code, 410);
  t.is(sink.ending, 'end');
});

for (const [shape, accept] of [
  ['object', 'application/json'],
  ['Table', 'application/json;as=Table;v=v1;g=meta.k8s.io'],
  ['PartialObjectMetadata', 'application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io'],
] as const) {
  test(`initial events as ${shape} end with an annotated bookmark`, async (t) => {
    const stage = new GatewayStage();
    stage.cache.put(aConfigMap('a'));
    const query = 'sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true';
    const [first, second] = (await stage.watch(query, { accept })).events;
    t.is(first?.type, 'ADDED');
    t.is(second?.type, 'BOOKMARK');
    const object = shape === 'Table' ? second?.object.rows[0].object : second?.object;
    t.is(object.metadata.annotations['k8s.io/initial-events-end'], 'true');
    t.is(object.metadata.resourceVersion, '2');
    t.is(second?.object.kind, shape === 'object' ? 'ConfigMap' : shape);
  });
}

test('invalid watches get the Kubernetes errors, and an unreached version is reported in the stream', async (t) => {
  const stage = new GatewayStage();
  const refused = async (query: string) => {
    const { status, body } = await stage.json('GET', `/api/v1/configmaps?watch=1&${query}`);
    return [status, body.message.replace('ListOptions.meta.k8s.io "" is invalid: ', '')];
  };
  const path = 'resourceVersionMatch: Forbidden:';
  t.deepEqual(await refused('sendInitialEvents=true'), [
    422,
    `${path} sendInitialEvents requires setting resourceVersionMatch to NotOlderThan`,
  ]);
  t.deepEqual(await refused('resourceVersionMatch=NotOlderThan'), [
    422,
    `${path} resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided`,
  ]);
  t.is(
    (await stage.request('GET', '/api/v1/configmaps?watch=1', undefined, { accept: 'application/yaml' })).status,
    406,
  );
  t.deepEqual((await stage.watch('resourceVersion=99')).summary, ['ERROR Timeout']);
  const either = await stage.watch('resourceVersion=1', { accept: 'application/yaml, application/json;stream=watch' });
  t.is(either.ending, undefined);
});

test('a watch closes cleanly if the log is temporarily unreadable, so that the client can resume', async (t) => {
  const stage = new GatewayStage();
  stage.cache.put(aConfigMap('a'));
  stage.cache.put(aConfigMap('b'));
  stage.cache.since = () => Promise.reject(new StoreUnavailableError('readLog: no answer'));
  const sink = await stage.watch('resourceVersion=2');
  t.deepEqual(sink.summary, []);
  t.is(sink.ending, 'end');
});

test('a watch continues if the store loses later revisions while the watch is catching up', async (t) => {
  const stage = new GatewayStage();
  const { cache } = stage;
  cache.put(aConfigMap('a'));
  const { revision: kept } = cache;
  cache.put(aConfigMap('lost'));
  cache.since = async () => {
    cache.revision = kept;
    return [];
  };
  cache.isKnown = (_storeGeneration, revision = 0) => revision <= cache.revision;
  const sink = await stage.watch(`resourceVersion=${kept}`);
  cache.put(aConfigMap('b'));
  await stage.settle();
  t.deepEqual(sink.summary, ['ADDED b']);
});

test('column definitions come only in the first event of a Table watch', async (t) => {
  const stage = new GatewayStage();
  const sink = await stage.watch('', { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' });
  for (const name of ['a', 'b']) {
    stage.cache.put(aConfigMap(name));
    await stage.settle();
  }
  t.deepEqual(
    sink.events.map(({ object }) => object.columnDefinitions === null),
    [false, true],
  );
});

test('watchers of the same selector share the bytes of a flush, in one write each', async (t) => {
  const stage = new GatewayStage();
  const [one, two] = [await stage.watch(''), await stage.watch('')];
  stage.cache.put(aConfigMap('a'));
  stage.cache.put(aConfigMap('b'));
  await stage.settle();
  t.is(one.writes.length, 1);
  t.is(one.writes[0], two.writes[0]);
});

test('a watcher that stops reading is closed without affecting the others', async (t) => {
  const stage = new GatewayStage();
  const [slow, quick] = [await stage.watch(''), await stage.watch('')];
  slow.queuedBytes = 2 * 1024 * 1024;
  for (const name of ['a', 'b']) {
    stage.cache.put(aConfigMap(name));
    await stage.settle();
  }
  t.is(slow.ending, 'abort');
  t.deepEqual(quick.summary, ['ADDED a', 'ADDED b']);
});

test('a watch ends cleanly at its timeout, after a bookmark', async (t) => {
  const stage = new GatewayStage();
  const sink = await stage.watch('timeoutSeconds=5&allowWatchBookmarks=true&resourceVersion=1');
  stage.cache.put(aConfigMap('a'));
  await stage.clock.advance(5000);
  await stage.settle();
  t.deepEqual(sink.summary, ['ADDED a', 'BOOKMARK']);
  t.is(sink.ending, 'end');
});

test('bookmarks are sent every minute to watchers that request them', async (t) => {
  const stage = new GatewayStage();
  const asked = await stage.watch('allowWatchBookmarks=true');
  const other = await stage.watch('');
  await stage.clock.advance(60_000);
  await stage.settle();
  t.deepEqual(asked.summary, ['BOOKMARK', 'BOOKMARK']);
  t.truthy(asked.events[0]?.object.metadata.annotations, 'the first bookmark marks the end of the initial events');
  t.deepEqual(other.summary, []);
});

test('a watcher that joins a cache that was just closed is closed too, so that it restarts', (t) => {
  const hubs = new WatchHubs(new ManualClock(), new SystemTurn());
  const cache = new FakeCache();
  hubs.closeCache(cache);
  let ends = 0;
  hubs.of(cache).join({ close: () => ends++ } as unknown as Watcher);
  t.is(ends, 1);
});

test.serial('watches that cannot encode a change end with an error, and another receives it', async (t) => {
  recordSkippedItems(t);
  const cache = new FakeCache();
  const hub = new WatchHubs(new ManualClock(), new SystemTurn()).of(cache);
  const sinks = ['{', '{', '{"type":"ADDED"}'].map((id) => {
    const sink = new FakeSink();
    const format = { id, event: () => [Buffer.from(`${JSON.stringify(JSON.parse(id))}\n`)] };
    hub.join(new Watcher({ format, selection: { id: '', eventOf: () => 'ADDED' } } as never, sink, () => {}));
    return sink;
  });
  cache.put(aConfigMap('a'));
  await settle();
  t.deepEqual([sinks.map(({ events }) => events[0]?.type), hub.watchers], [['ERROR', 'ERROR', 'ADDED'], 1]);
});

test('the connection of a closed watch can be garbage collected at once', async (t) => {
  const stage = new GatewayStage();
  const sink = new WeakRef(await stage.watch(''));
  sink.deref()!.abort();
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  t.is(sink.deref(), undefined);
  t.is((await stage.watch('')).ending, undefined, 'the gateway itself was still in use');
});
