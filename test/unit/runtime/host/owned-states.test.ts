import test from 'ava';
import { ParsedRing } from '../../../../runtime/views/parsed-ring.js';
import { OwnedStates } from '../../../../runtime/host/owned-states.js';
import type { SnapshotStore, StoredSnapshot } from '../../../../runtime/snapshots/snapshot-store.js';
import type { CacheEntry, ResourceCache } from '../../../../runtime/views/resource-cache.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { encodeCanonical } from '../../../../schemas/meta/canonical.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const object = (name: string, note: string) =>
  ({
    kind: 'ConfigMap',
    apiVersion: 'v1',
    metadata: { name, namespace: 'default', uid: `uid-${name}`, labels: { note } },
  }) as unknown as KubeObject;

const stored = (name: string, revision: number, note = ''): StoredSnapshot => ({
  key: `default/${name}`,
  slot: 0,
  revision,
  storeGeneration: 0,
  bytes: encodeCanonical(object(name, note)),
});

function someStates(inStore: readonly StoredSnapshot[] = [], view?: Partial<ResourceCache>, type = 'configmaps') {
  const get = async (_type: string, key: string) => inStore.find((snapshot) => snapshot.key === key);
  return new OwnedStates(kindByType(type)!, {
    store: { get } as unknown as SnapshotStore,
    parsed: new ParsedRing(2, new ManualClock()),
    view: () => view as ResourceCache | undefined,
  });
}

const put = (name: string, revision: number, note: string) => ({
  kind: 'put' as const,
  storeGeneration: 0,
  revision,
  key: `default/${name}`,
  bytes: encodeCanonical(object(name, note)),
});

test('a message that arrives before the load reads only its key, once, even if the key is absent', async (t) => {
  const states = someStates([stored('a', 3, 'stored')]);
  await states.loadIfMissing('default/a');
  t.is(states.get('default/a')?.labels?.['note'], 'stored');
  t.is(states.loadIfMissing('default/a'), undefined);
  await states.loadIfMissing('default/b');
  t.is(states.loadIfMissing('default/b'), undefined);
});

test('a loaded page does not overwrite writes or deletes made during the load', async (t) => {
  const states = someStates([stored('a', 3), stored('b', 4)]);
  await states.loadIfMissing('default/a');
  await states.loadIfMissing('default/b');
  states.applyCommits([put('a', 9, 'new')]);
  states.applyCommits([{ ...put('b', 10, 'last'), kind: 'delete' }]);
  for (const old of [stored('a', 3), stored('b', 4), stored('c', 5)]) states.addLoaded(old);
  states.markLoaded();
  t.is(states.get('default/a')?.resourceVersion, '9');
  t.is(states.get('default/b'), undefined);
  t.is(states.get('default/c')?.revision, 5);
  t.is(states.size, 2);
  t.is(states.loadIfMissing('default/z'), undefined);
});

test('the bytes of a deleted object carry the resourceVersion of its deletion', (t) => {
  const states = someStates();
  const [entry] = states.applyCommits([{ ...put('a', 12, 'x'), kind: 'delete' }]);
  const parsed = JSON.parse(Buffer.from(entry!.bytes).toString()) as KubeObject;
  t.is(parsed.metadata.resourceVersion, '12');
  t.is(entry!.object.metadata.resourceVersion, '12');
});

test('an entry is shared with the view at the same revision, and an older view entry is ignored', (t) => {
  const viewed = { key: 'default/a', revision: 3, storeGeneration: 0 } as CacheEntry;
  const states = someStates([], { get: (key) => (key === 'default/a' ? viewed : undefined) });
  states.addLoaded(stored('a', 3));
  t.is(states.get('default/a'), viewed);
  states.applyCommits([put('a', 5, 'new')]);
  states.share(viewed);
  t.is(states.get('default/a')?.revision, 5);
  const newer = { ...viewed, revision: 5 } as CacheEntry;
  states.share(newer);
  t.is(states.get('default/a'), newer);
});

test('an entry does not refer to the buffer that its bytes came from', (t) => {
  const states = someStates();
  const commit = put('a', 1, 'kept');
  states.applyCommits([commit]);
  commit.bytes.fill(0);
  t.is(states.get('default/a')?.labels?.['note'], 'kept');
});

test('an Event is in memory only from a message until its release, and no late page replaces it', async (t) => {
  const inStore = [stored('a', 3)];
  const states = someStates(inStore, undefined, 'events');
  states.addLoaded(stored('a', 3));
  t.deepEqual([states.size, [...states.entries()]], [1, []]);
  await states.loadIfMissing('default/a');
  t.is(states.get('default/a')?.revision, 3);
  states.applyCommits([put('a', 9, 'new')]);
  inStore[0] = stored('a', 9, 'new');
  states.release('default/a');
  states.addLoaded(stored('a', 3));
  states.markLoaded();
  t.deepEqual([states.size, [...states.entries()]], [1, []]);
  t.is((await [...states.released()][0]!.read())?.revision, 9);
  await states.loadIfMissing('default/a');
  t.is(states.get('default/a')?.revision, 9);
});

test('other objects stay in memory after their messages', (t) => {
  const states = someStates();
  states.applyCommits([put('a', 9, 'new')]);
  states.release('default/a');
  t.is(states.get('default/a')?.revision, 9);
});
