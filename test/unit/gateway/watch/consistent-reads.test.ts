import test from 'ava';
import { ask, feed } from '../../../../schemas/limits.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { FeedStage, receivedEvents } from '../../runtime/views/feed-stage.js';

const path = '/api/v1/namespaces/default/configmaps';

test('a read sees earlier commits, even if their change events never arrive', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  stage.silence();
  await writer.put('a');
  t.is((await reader.getWhile(`${path}/a`, 30)).status, 200);
  await writer.put('b');
  const list = await reader.getWhile(path, 30);
  t.is(list.body.items.length, 2);
  t.is(list.body.metadata.resourceVersion, '3');
});

test('reads that arrive together share one read of the newest revision', async (t) => {
  const stage = new FeedStage();
  await stage.writer();
  const reader = await stage.reader();
  const before = stage.newestReads;
  await Promise.all(Array.from({ length: 50 }, () => reader.get(path)));
  t.is(stage.newestReads - before, 1);
});

test('a read does not share a revision lookup that started before the read arrived', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  stage.silence();
  const newest = stage.store.newest.bind(stage.store);
  const answers: (() => void)[] = [];
  stage.store.newest = async (types) => {
    const answer = await newest(types);
    await new Promise<void>((resolve) => answers.push(resolve));
    return answer;
  };
  const first = reader.get(path);
  for (let i = 0; i < 5; i++) await settle();
  await writer.put('a');
  const second = reader.get(`${path}/a`);
  for (let i = 0; i < 5; i++) await settle();
  t.is(answers.length, 2);
  answers[0]!();
  t.is((await first).body.items.length, 0);
  answers[1]!();
  await stage.clock.advance(50);
  t.is((await second).status, 200);
});

test('if the store does not respond, reads get a 503 with Retry-After, but resourceVersion=0 works', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  await writer.put('a');
  stage.store.newest = () => new Promise(() => {});
  const waiting = reader.get(`${path}/a`);
  for (let ms = 0; ms < ask.unavailableAfterMs + 5_000; ms += 100) await stage.clock.advance(100);
  const answer = await waiting;
  t.is(answer.status, 503);
  t.is(answer.body.reason, 'ServiceUnavailable');
  t.is(answer.body.details.retryAfterSeconds, 1);
  t.is((await reader.get(`${path}/a?resourceVersion=0`)).status, 200);
});

test('after a store restart, reads get a 503 and a generation bump is requested until it happens', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  await writer.put('a');
  const wishes: unknown[] = [];
  stage.bus.subscribe('raise', (message) => wishes.push(message));
  await stage.restart('second', undefined, false);
  t.is((await reader.getWhile(`${path}/a`, ask.unavailableAfterMs + 1_000)).status, 503);
  t.deepEqual(wishes[0], { types: ['configmaps'], storeGeneration: 0 });
  t.true(wishes.length <= (ask.unavailableAfterMs + 1_000) / feed.bumpRequestIntervalMs);
  await stage.store.bumpGeneration(['configmaps'], 0);
  const answer = await reader.getWhile(path, 50);
  t.is(answer.status, 200);
  t.is(answer.body.metadata.resourceVersion, String(reader.cache.storeGeneration * 1e12 + 2));
});

test('after the store loses its latest commits, a read never returns them', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  const backup = stage.store.backup();
  await writer.put('lost');
  await stage.restart('second', backup);
  t.is((await reader.getWhile(`${path}/lost`, 50)).status, 404);
});

test('a version newer than the cache is fetched from the store, or gets a 504 after 3 s', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  stage.silence();
  await writer.put('a');
  t.is((await reader.getWhile(`${path}?resourceVersion=2`, 50)).body.items.length, 1);
  const answer = await reader.getWhile(`${path}?resourceVersion=99`, 3_100);
  t.is(answer.status, 504);
  t.is(answer.body.message, 'Too large resource version: 99, current: 2');
  t.is(answer.body.details.causes[0].reason, 'ResourceVersionTooLarge');
});

test('a newer gateway continues the paged list of another, even after a store restart', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  for (const name of ['a', 'b', 'c', 'd']) await writer.put(name);
  const namesOf = (body: { items: { metadata: { name: string; resourceVersion: string } }[] }) =>
    body.items.map(({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`);
  const first = (await (await stage.reader()).get(`${path}?limit=2`)).body;
  await writer.put('c', { changed: 'yes' });
  await writer.remove('d');
  await writer.put('e');
  const second = (await (await stage.reader()).get(`${path}?limit=1&continue=${first.metadata.continue}`)).body;
  await stage.restart('second');
  await writer.claim();
  await writer.put('d');
  const third = (await (await stage.reader()).get(`${path}?continue=${second.metadata.continue}`)).body;
  t.deepEqual([first, second, third].map(namesOf), [['a@2', 'b@3'], ['c@4'], ['d@5']]);
});

test('a paged list whose revision the store has lost expires on the next gateway', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  await writer.put('a');
  const backup = stage.store.backup();
  await writer.put('b');
  const first = (await (await stage.reader()).get(`${path}?limit=1`)).body;
  await stage.restart('second', backup);
  const answer = await (await stage.reader()).get(`${path}?limit=1&continue=${first.metadata.continue}`);
  t.deepEqual([answer.status, answer.body.reason], [410, 'Expired']);
});

test('a watch that times out while catching up gets no bookmark for events it has not seen', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  const reader = await stage.reader();
  await writer.put('a');
  const readLog = stage.store.readLog.bind(stage.store);
  stage.store.readLog = () => new Promise(() => {});
  reader.cache.since = () => new Promise(() => {});
  const sink = await reader.watch('resourceVersion=1&allowWatchBookmarks=true&timeoutSeconds=1');
  await stage.clock.advance(1_000);
  t.deepEqual(receivedEvents(sink), []);
  t.is(sink.ending, 'end');
  stage.store.readLog = readLog;
});
