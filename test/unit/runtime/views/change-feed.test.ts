import test from 'ava';
import { StoreUnavailableError } from '../../../../runtime/snapshots/snapshot-store.js';
import { ServiceUnavailableError } from '../../../../schemas/errors.js';
import { ask, feed as limits } from '../../../../schemas/limits.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { FeedStage, Reader, receivedEvents, TYPE } from './feed-stage.js';

test('commits from several hosts are applied in revision order, without reading the log', async (t) => {
  const stage = new FeedStage();
  const [first, second] = [await stage.writer(0), await stage.writer(1)];
  const reader = await stage.reader();
  await first.put('a');
  await second.put('b');
  await first.remove('a');
  t.deepEqual(reader.names, ['b@3']);
  t.is(reader.cache.revision, 4);
  t.is(stage.logReads, 1); // Only the read of the initial load.
});

test('an out-of-order event waits for the earlier one', async (t) => {
  const stage = new FeedStage();
  const [first, second] = [await stage.writer(0), await stage.writer(1)];
  const reader = await stage.reader();
  stage.bus.fate = () => [15];
  await first.put('a');
  stage.loud();
  await second.put('b');
  t.deepEqual(reader.names, []);
  await stage.clock.advance(15);
  t.deepEqual(reader.names, ['a@2', 'b@3']);
  t.is(stage.logReads, 1);
});

test('lost events are read from the log shortly after a gap appears, in one read for all gaps', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader(0);
  const sink = await reader.watch();
  for (const name of ['a', 'b', 'c', 'd']) {
    if (name === 'a' || name === 'c') stage.silence();
    else stage.loud();
    await writer.put(name);
  }
  await stage.clock.advance(limits.gapMs - 1);
  t.deepEqual(reader.names, []);
  await stage.clock.advance(1);
  t.deepEqual(reader.names, ['a@2', 'b@3', 'c@4', 'd@5']);
  t.is(stage.logReads, 2);
  await settle();
  t.deepEqual(receivedEvents(sink), ['ADDED a@2', 'ADDED b@3', 'ADDED c@4', 'ADDED d@5']);
});

test('a head message reveals that the last event was lost, even if the first head is lost too', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const heads = stage.heads();
  t.teardown(() => heads.stop());
  await stage.clock.advance(5_000);
  stage.silence();
  await writer.put('a');
  await stage.clock.advance(1_000);
  t.deepEqual(reader.names, []);
  stage.loud();
  await stage.clock.advance(1_200);
  t.deepEqual(reader.names, ['a@2']);
});

test('a new owner publishes the head immediately', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const heads = stage.heads();
  t.teardown(() => heads.stop());
  stage.silence();
  await writer.put('a');
  stage.loud();
  await heads.publishNow(['configmaps']);
  await stage.clock.advance(limits.gapMs + 10);
  t.deepEqual(reader.names, ['a@2']);
});

test('a duplicate or late event has no effect', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const sink = await reader.watch();
  stage.bus.fate = () => [0, 5, 500];
  await writer.put('a');
  await writer.put('a', { x: 'y' });
  await stage.clock.advance(1_000);
  t.deepEqual(receivedEvents(sink), ['ADDED a@2', 'MODIFIED a@3']);
  t.deepEqual(reader.names, ['a@3']);
});

test('an event without bytes is completed from the log', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const publish = stage.bus.publish.bind(stage.bus);
  stage.bus.publish = (subject, message: any) =>
    publish(subject, {
      ...message,
      entries: message.entries.map((entry: any) => ({ ...entry, bytes: undefined })),
    });
  await writer.put('big');
  await stage.clock.advance(30);
  t.deepEqual(reader.names, ['big@2']);
});

test('if the log is compacted past the cache, the type is reloaded: views continue, watches get 410', async (t) => {
  const stage = new FeedStage({ logEntriesMax: 1_000 });
  const writer = await stage.writer();
  await writer.put('gone');
  await writer.put('stays');
  const reader = await stage.reader();
  const sink = await reader.watch('resourceVersion=3');
  const changes: string[] = [];
  reader.cache.subscribe((batch, isReload) =>
    changes.push(...batch.map(({ kind, key }) => `${kind} ${key} ${isReload}`)),
  );
  stage.silence();
  await writer.remove('gone');
  await writer.put('new');
  await writer.markers(2_001);
  stage.loud();
  await writer.put('last');
  await stage.clock.advance(limits.gapMs + 10);
  t.deepEqual(reader.names, ['last@2007', 'new@5', 'stays@3']);
  t.deepEqual(changes.sort(), ['added default/last true', 'added default/new true', 'deleted default/gone true']);
  t.deepEqual(receivedEvents(sink), ['ERROR 410']);
  t.is(sink.ending, 'end');
});

test('a store restart without data loss keeps watches open, and later versions use the new generation', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const sink = await reader.watch();
  await writer.put('a');
  await settle();
  await stage.restart('second');
  await writer.claim();
  await writer.put('b');
  await stage.clock.advance(100);
  const generation = reader.cache.storeGeneration;
  t.true(generation > 0);
  t.deepEqual(receivedEvents(sink), ['ADDED a@2', `ADDED b@${generation * 1e12 + 3}`]);
  t.is(sink.ending, undefined);
});

test('a restart that loses commits expires only the watches that saw them, and corrects the cache', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const [ahead, behind] = [await stage.reader(), await stage.reader()];
  await writer.put('a');
  const [lost, kept] = [await ahead.watch(), await behind.watch()];
  const backup = stage.store.backup();
  behind.feeds.stop(); // This reader receives none of the commits that will be lost.
  await writer.put('b');
  await writer.put('a', { x: 'y' });
  await settle();
  const fresh = await stage.reader();
  t.deepEqual(fresh.names, ['a@4', 'b@3']);
  await stage.restart('second', backup);
  await writer.claim();
  await writer.put('c');
  await stage.clock.advance(100);
  t.deepEqual(ahead.names, ['a@2', 'c@3']);
  t.deepEqual(ahead.position, fresh.position);
  t.deepEqual(receivedEvents(lost).at(-1), 'ERROR 410');
  t.deepEqual(receivedEvents(kept), ['ADDED a@2']);
  const resumed = await ahead.watch('resourceVersion=2');
  t.deepEqual(receivedEvents(resumed), [`ADDED c@${ahead.cache.storeGeneration * 1e12 + 3}`]);
  const gone = await ahead.watch('resourceVersion=4');
  t.deepEqual(receivedEvents(gone), ['ERROR 410']);
});

test('a watch that saw a lost commit expires, even if the revision number has been reused', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const sink = await reader.watch();
  const backup = stage.store.backup();
  await writer.put('lost');
  await settle();
  await stage.restart('second', backup);
  await writer.claim();
  await writer.put('kept');
  await stage.clock.advance(100);
  t.deepEqual(reader.names, ['kept@2']);
  t.deepEqual(receivedEvents(sink), ['ADDED lost@2', 'ERROR 410']);
});

test('the next head message reveals lost commits, even without a new commit', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const backup = stage.store.backup();
  await writer.put('a');
  const heads = stage.heads();
  t.teardown(() => heads.stop());
  await stage.restart('second', backup);
  await stage.clock.advance(1_100);
  t.deepEqual(reader.names, []);
  t.deepEqual(reader.position, [reader.cache.storeGeneration, 1]);
});

test('events from an earlier generation are dropped', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const backup = stage.store.backup();
  stage.bus.fate = () => [1_000];
  await writer.put('lost');
  stage.loud();
  await stage.restart('second', backup);
  await writer.claim();
  await writer.put('kept');
  await stage.clock.advance(100);
  t.deepEqual(reader.names, ['kept@2']);
  await stage.clock.advance(1_000);
  t.deepEqual(reader.names, ['kept@2']);
});

test('failed log reads are retried with backoff until they succeed', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const readLog = stage.store.readLog.bind(stage.store);
  let tries = 0;
  stage.store.readLog = () => (tries++, Promise.reject(new Error('away')));
  stage.silence();
  await writer.put('a');
  stage.loud();
  await writer.put('b');
  await stage.clock.advance(20_000);
  t.true(tries >= 5 && tries <= 15, String(tries));
  stage.store.readLog = readLog;
  await stage.clock.advance(5_000);
  t.deepEqual(reader.names, ['a@2', 'b@3']);
});

test('a type is not reloaded from a store that is behind the cache', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  await writer.put('a');
  const [backup, newest] = [stage.store.backup(), await stage.store.newest(['configmaps'])];
  await writer.put('b');
  stage.store.restore(backup, 'first');
  stage.store.newest = () => Promise.resolve(newest); // Like a server that does not know that it has been replaced.
  await t.throwsAsync(reader.cache.load(), { instanceOf: ServiceUnavailableError, message: /returned stale data/ });
  t.deepEqual(reader.names, ['a@2', 'b@3']);
});

test('a resync during a load waits for that load, since the older of two loads could finish last', async (t) => {
  const stage = new FeedStage({ logEntriesMax: 1_000 });
  const writer = await stage.writer();
  await writer.put('a');
  await stage.restart('second');
  await writer.claim();
  await writer.markers(2_001);
  const load = stage.store.load.bind(stage.store);
  const gate = Promise.withResolvers<void>();
  let loads = 0;
  stage.store.load = async function* (...parameters) {
    loads++;
    await gate.promise;
    yield* load(...parameters);
  };
  const reader = new Reader(stage, 0);
  const loading = reader.caches.of(TYPE);
  await settle();
  reader.feeds.resync();
  await stage.clock.advance(limits.retryFirstMs);
  for (let i = 0; i < 20; i++) await settle();
  t.is(loads, 1);
  gate.resolve();
  await loading;
  t.deepEqual(reader.names, ['a@2']);
});

test('a read waits during a store failover, and gets a 503 if the store stays unavailable', async (t) => {
  const stage = new FeedStage();
  await (await stage.writer()).put('a');
  const reader = await stage.reader();
  const newest = stage.store.newest.bind(stage.store);
  const away = () => Promise.reject(new StoreUnavailableError('it has no address now'));
  stage.store.newest = away;
  const answer = reader.get('/api/v1/configmaps').then(({ status }) => status);
  t.is(await Promise.race([answer, stage.clock.advance(2_000).then(() => 'it waits')]), 'it waits');
  stage.store.newest = newest;
  await stage.clock.advance(1_000);
  t.is(await answer, 200);
  stage.store.newest = away;
  t.is((await reader.getWhile('/api/v1/configmaps', ask.unavailableAfterMs + 1_000)).status, 503);
});
