import test from 'ava';
import { watchObjects, watchPresence } from '../../../admission/derived-value.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { FakeCache } from '../../harness/stage/gateway-fakes.js';

const aMap = (name: string, labels = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'default', uid: name, resourceVersion: '1', creationTimestamp: '', labels },
});

/** Fake caches whose first `failures` loads fail as if the store were unavailable. */
function aStore(failures = 0) {
  const cache = new FakeCache();
  let tries = 0;
  let isLoaded = false;
  const caches: Pick<ResourceCaches, 'of' | 'loaded'> = {
    async of() {
      if (++tries <= failures) throw new Error('away');
      isLoaded = true;
      return cache;
    },
    loaded: () => (isLoaded ? cache : undefined),
  };
  return { cache, caches: caches as ResourceCaches };
}

const nextTurn = () => new Promise(setImmediate);

test('watchObjects loads on first access and then tracks changes', async (t) => {
  const { cache, caches } = aStore();
  cache.put(aMap('a'));
  const all = watchObjects(caches, 'configmaps');
  let told = 0;
  all.onChange(() => told++);
  t.is(all.current, undefined);
  await nextTurn();
  t.deepEqual([all.current?.length, told], [1, 1]);
  cache.put(aMap('b'));
  t.deepEqual([all.current?.length, told], [2, 2]);
});

test('watchPresence changes only with the first and the last matching object', async (t) => {
  const { cache, caches } = aStore();
  const some = watchPresence(caches, 'configmaps', (labels) => labels?.['a'] === 'b');
  await some.load();
  let told = 0;
  some.onChange(() => told++);
  cache.put(aMap('other'));
  t.deepEqual([some.current, told], [false, 0]);
  cache.put(aMap('one', { a: 'b' }));
  cache.put(aMap('two', { a: 'b' }));
  t.deepEqual([some.current, told], [true, 1]);
  cache.remove('default/one');
  cache.remove('default/two');
  t.deepEqual([some.current, told], [false, 2]);
});

test('a failed load notifies listeners, so that they retry', async (t) => {
  const { caches } = aStore(1);
  const some = watchPresence(caches, 'configmaps');
  let told = 0;
  some.onChange(() => told++);
  t.is(some.current, undefined);
  await nextTurn();
  t.is(told, 1);
  t.is(some.current, undefined);
  await nextTurn();
  t.deepEqual([some.current, told], [false, 2]);
});
