import test from 'ava';
import { PodsByNode } from '../../../../actors/node-links/pods-by-node.js';
import type { ChangeEvent } from '../../../../runtime/views/change.js';
import type { ChangeListener, ResourceCache, ResourceCaches } from '../../../../runtime/views/resource-cache.js';

const cachesOf = (load: () => Promise<ResourceCache>) =>
  ({ borrow: () => ({ cache: load(), release: () => {} }) }) as unknown as ResourceCaches;

test('a pod cache that failed to load while the store was unavailable is loaded by the next caller', async (t) => {
  let isAway = true;
  const cache = { list: () => [], subscribe: () => () => {} } as unknown as ResourceCache;
  const caches = cachesOf(async () => {
    if (isAway) throw new Error('the store is away');
    return cache;
  });
  const pods = new PodsByNode(caches);
  await t.throwsAsync(pods.cache(), { message: 'the store is away' });
  isAway = false;
  t.is(await pods.cache(), cache);
});

test('every listener is notified of a reload, even if its node has no pods after a lost binding', async (t) => {
  let tell: ChangeListener = () => {};
  const cache = {
    list: () => [],
    subscribe(listener: ChangeListener) {
      tell = listener;
      return () => {};
    },
  } as unknown as ResourceCache;
  const pods = new PodsByNode(cachesOf(async () => cache));
  await pods.cache();
  const heard: string[] = [];
  for (const node of ['a', 'b'])
    pods.listen(node, {
      changed: (changes) => heard.push(`${node}: ${changes.length} changed`),
      onReloaded: () => heard.push(`${node}: reloaded`),
    });
  const web = { kind: 'modified', key: 'default/web', storeGeneration: 0, revision: 5 } as const;
  tell([{ ...web, entry: { fields: { 'spec.nodeName': 'a' } } } as unknown as ChangeEvent]);
  Object.assign(cache, { storeGeneration: 1 });
  tell([{ ...web, storeGeneration: 1, entry: { fields: {} } } as unknown as ChangeEvent], true);
  t.deepEqual(heard, ['a: 1 changed', 'a: reloaded', 'b: reloaded']);
});
