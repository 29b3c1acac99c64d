import test from 'ava';
import { GarbageCollector } from '../../../../../actors/controllers/cleanup/garbage-collector.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { kinds } from '../../../../../schemas/kind-registry.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const start = async () => {
  const stage = new Stage();
  const collector = new GarbageCollector(new KindCatalog(kinds));
  await stage.start(collector);
  return { stage, run: () => stage.run(collector, 2_000) };
};

const owner = (name: string, uid = `uid-${name}`, more = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  name,
  uid,
  ...more,
});
const aConfigMap = (name: string, ownerReferences: any[] = [], metadata = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'default', ownerReferences, ...metadata },
});
const names = (stage: Stage) => stage.list('configmaps').map(({ metadata }) => metadata.name);

test('deletion cascades to dependents, and one with another owner only loses the owner reference', async (t) => {
  const { stage, run } = await start();
  stage.store.put('configmaps', aConfigMap('a'));
  stage.store.put('configmaps', aConfigMap('z'));
  stage.store.put('configmaps', aConfigMap('b', [owner('a')]));
  stage.store.put('configmaps', aConfigMap('c', [owner('b')]));
  stage.store.put('configmaps', aConfigMap('d', [owner('a'), owner('z')]));
  await run();
  t.is(names(stage).length, 5);
  stage.store.remove('configmaps', 'default/a');
  await run();
  t.deepEqual(names(stage), ['z', 'd']);
  t.deepEqual(stage.get('configmaps', 'default', 'd').metadata.ownerReferences, [owner('z')]);
});

test('an object with the same name but another UID does not count as the owner', async (t) => {
  const { stage, run } = await start();
  stage.store.put('configmaps', aConfigMap('a'));
  stage.store.put('configmaps', aConfigMap('b', [owner('a', 'an-older-uid')]));
  await run();
  t.deepEqual(names(stage), ['a']);
});

test('a dependent is kept if its owner is in the store but not yet in the cache', async (t) => {
  const { stage, run } = await start();
  const read = stage.client.read.bind(stage.client);
  stage.client.read = async (type, key) =>
    key === 'default/hidden' ? ({ object: { metadata: { uid: 'uid-hidden' } } } as never) : read(type, key);
  stage.store.put('configmaps', aConfigMap('b', [owner('hidden')]));
  await run();
  t.deepEqual(names(stage), ['b']);
});

test('a dependent is kept if the kind of its owner is not served', async (t) => {
  const { stage, run } = await start();
  stage.store.put('configmaps', aConfigMap('b', [{ apiVersion: 'x.io/v1', kind: 'Foo', name: 'f', uid: 'u' }]));
  await run();
  t.deepEqual(names(stage), ['b']);
});

test('a cluster-scoped object with a namespaced owner is not collected', async (t) => {
  const { stage, run } = await start();
  stage.store.put('configmaps', aConfigMap('a'));
  const metadata = { name: 'team', ownerReferences: [owner('a')] };
  stage.store.put('namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata });
  await run();
  stage.store.remove('configmaps', 'default/a');
  await run();
  t.is(stage.list('namespaces').length, 1);
});

test('foreground deletion removes the owner after its blocking dependents', async (t) => {
  const { stage, run } = await start();
  const order: string[] = [];
  stage.store.listen('configmaps', (key, _, after) => {
    if (!after) order.push(key);
  });
  stage.store.put('configmaps', aConfigMap('b', [owner('a', 'uid-a', { blockOwnerDeletion: true })]));
  const deletion = { finalizers: ['foregroundDeletion'], deletionTimestamp: '2026-01-01T00:00:00Z' };
  stage.store.put('configmaps', aConfigMap('a', [], deletion));
  await run();
  t.deepEqual(order, ['default/b', 'default/a']);
});

test('orphaned dependents are kept and lose their owner reference', async (t) => {
  const { stage, run } = await start();
  stage.store.put('configmaps', aConfigMap('b', [owner('a')]));
  stage.store.put(
    'configmaps',
    aConfigMap('a', [], { finalizers: ['orphan'], deletionTimestamp: '2026-01-01T00:00:00Z' }),
  );
  await run();
  t.deepEqual(names(stage), ['b']);
  t.deepEqual(stage.get('configmaps', 'default', 'b').metadata.ownerReferences, []);
});

test('an ownership cycle does not block foreground deletion', async (t) => {
  const { stage, run } = await start();
  const blocking = { blockOwnerDeletion: true };
  stage.store.put('configmaps', aConfigMap('b', [owner('a', 'uid-a', blocking)]));
  const deletion = { finalizers: ['foregroundDeletion'], deletionTimestamp: '2026-01-01T00:00:00Z' };
  stage.store.put('configmaps', aConfigMap('a', [owner('b', 'uid-b', blocking)], deletion));
  // The fake client has no graceful deletion, so set the fields that a foreground deletion would set.
  const remove = stage.client.delete.bind(stage.client);
  stage.client.delete = async (type, key, message: any) => {
    const object = stage.store.of(type).get(key)!;
    if (message.propagationPolicy !== 'Foreground') return remove(type, key, message);
    const metadata = {
      ...object.metadata,
      finalizers: ['foregroundDeletion'],
      deletionTimestamp: '2026-01-01T00:00:00Z',
    };
    stage.store.put(type, { ...object, metadata });
    return undefined as never;
  };
  await run();
  t.deepEqual(names(stage), []);
});

test('an Event explains why an object whose owner is in another namespace is deleted', async (t) => {
  const { stage, run } = await start();
  stage.store.put('namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
  stage.store.put('configmaps', aConfigMap('far', [], { namespace: 'other' }));
  stage.store.put('configmaps', aConfigMap('copy', [owner('far')]));
  stage.store.put('configmaps', aConfigMap('orphan', [owner('gone')]));
  await run();
  t.deepEqual(names(stage), ['far']);
  t.deepEqual(
    stage.events.map(({ involved, reason, message }) => `${involved.name} ${reason}: ${message}`),
    [
      'copy OwnerRefInvalidNamespace: ownerRef [v1/ConfigMap, namespace: default, name: far, uid: uid-far] does not exist in namespace "default"',
    ],
  );
});

test('a type whose store server is down delays only its own collection', async (t) => {
  const [stage, collector] = [new Stage(), new GarbageCollector(new KindCatalog(kinds))];
  const open = stage.views.of.bind(stage.views);
  stage.views.of = (spec) => (spec.type === 'secrets' ? Promise.reject(new Error('down')) : open(spec));
  stage.store.put('configmaps', aConfigMap('b', [owner('gone')]));
  stage.store.put('secrets', { ...aConfigMap('c', [owner('gone')]), kind: 'Secret' });
  stage.store.put('secrets', { ...aConfigMap('s'), kind: 'Secret' });
  stage.store.put('configmaps', aConfigMap('d', [owner('s', 'uid-s', { kind: 'Secret' })]));
  await stage.start(collector);
  const [retried = ''] = [...stage.queue].filter((key) => key.endsWith('|'));
  await stage.run(collector);
  t.deepEqual([names(stage), stage.list('secrets').length, stage.errors.length], [['d'], 2, 1]);
  stage.store.remove('secrets', 'default/s');
  stage.views.of = open;
  stage.queue.add(retried); // The runtime retries a key that has failed.
  await stage.run(collector);
  t.deepEqual([names(stage), stage.list('secrets')], [[], []]);
});
