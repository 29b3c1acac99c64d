import test from 'ava';
import { CachedList } from '../../../../node-agent/local-api/cached-list.js';
import { RESPONSE_BYTES_MAX, ResponseCache } from '../../../../node-agent/local-api/response-cache.js';
import type { OfflineCache } from '../../../../node-agent/offline/cache-directory.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const keyOf = (path: string, account = 'shop/till') => ({ account, path, variant: '' });
const content = (body: Buffer | CachedList, version = '') => ({ contentType: 'application/json', body, version });

function openCache() {
  const clock = new ManualClock();
  const written: string[] = [];
  const write: OfflineCache['write'] = (_, getValue) => void written.push((getValue() as { body: string }).body);
  const files = { saved: new Map(), write, remove: () => {} } as unknown as OfflineCache;
  return { clock, written, cache: new ResponseCache({ clock, files, isInUse: (account) => account !== 'shop/gone' }) };
}

test('a response that changes every two seconds is written every five minutes, and when it is saved', (t) => {
  const { clock, cache, written } = openCache();
  for (let i = 0; i < 400; i++) {
    cache.put(keyOf('/lease'), content(Buffer.from(`${i}`), `${i + 1}`));
    clock.jump(2_000);
  }
  t.deepEqual(written, ['0', '149', '299']);
  cache.save();
  cache.save();
  t.deepEqual(written.slice(3), ['399']);
});

test('reading an unchanged response writes nothing, but renews its age', (t) => {
  const { clock, cache, written } = openCache();
  for (let i = 0; i < 10; i++) {
    clock.jump(3_600_000);
    cache.put(keyOf('/version'), content(Buffer.from('same')));
  }
  t.is(written.length, 1);
  t.is(cache.get(keyOf('/version'))?.readAtMs, clock.now());
});

test('a service account that fills the cache loses its own oldest responses', (t) => {
  for (const [bytes, kept] of [
    [1, 1_023],
    [RESPONSE_BYTES_MAX, 3],
  ] as const) {
    const { cache } = openCache();
    cache.put(keyOf('/first', 'shop/modest'), content(Buffer.from('x')));
    const keys = Array.from({ length: kept + 5 }, (_, i) => keyOf(`/${i}`));
    for (const key of keys) cache.put(key, content(Buffer.alloc(bytes)));
    t.deepEqual(
      keys.filter((key) => cache.get(key)),
      keys.slice(5),
    );
    t.truthy(cache.get(keyOf('/first', 'shop/modest')));
  }
});

test('an oversized response removes the earlier one, and an overtaken one is ignored', (t) => {
  const { cache } = openCache();
  cache.put(keyOf('/a'), content(Buffer.from('new'), '10'));
  cache.put(keyOf('/a'), content(Buffer.from('old'), '9'));
  t.is(cache.get(keyOf('/a'))?.version, '10');
  cache.put(keyOf('/a'), content(Buffer.alloc(RESPONSE_BYTES_MAX + 1), '11'));
  t.is(cache.get(keyOf('/a')), undefined);
});

test('a response that arrives after the last pod of its service account is gone is not stored', (t) => {
  const { cache, written } = openCache();
  cache.put(keyOf('/a', 'shop/gone'), content(Buffer.from('secret')));
  t.deepEqual(written, []);
});

test('an event is applied neither across a gap nor to a list that is newer', (t) => {
  const { cache } = openCache();
  const list = new CachedList();
  cache.put(keyOf('/pods'), content(list, '10'));
  const add = (after: string, name: string, resourceVersion: string) =>
    cache.apply(keyOf('/pods'), after, { type: 'ADDED', object: { metadata: { name, resourceVersion } } });
  add('11', 'after-gap', '12');
  add('5', 'deleted-since', '9');
  add('9', 'next', '11');
  t.deepEqual(
    list.save().items.map(([key]) => key),
    ['/next'],
  );
  t.is(cache.get(keyOf('/pods'))?.version, '11');
});

test("a namespace with many service accounts does not displace another's larger response", (t) => {
  const { cache } = openCache();
  cache.put(keyOf('/list'), content(Buffer.alloc(RESPONSE_BYTES_MAX)));
  for (let i = 0; i < 20; i++) cache.put(keyOf('/list', `team/a${i}`), content(Buffer.alloc(2 ** 20)));
  t.truthy(cache.get(keyOf('/list')));
  t.falsy(cache.get(keyOf('/list', 'team/a0')));
});
