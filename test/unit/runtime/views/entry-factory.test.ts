import test from 'ava';
import { ParsedObjects } from '../../../../runtime/views/cache-entry.js';
import { EntryFactory } from '../../../../runtime/views/entry-factory.js';
import { SlabArena } from '../../../../runtime/views/slab-arena.js';
import { StoreUnusableError } from '../../../../runtime/snapshots/snapshot-store.js';
import { pod as podKind } from '../../../../schemas/kinds/pod/pod.js';
import { encodeCanonical } from '../../../../schemas/meta/canonical.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const aMaker = (createdMax = 4) =>
  new EntryFactory(podKind, new SlabArena(), new ParsedObjects(4, createdMax, new ManualClock()));

const aPod = (name: string, labels?: Record<string, string>): KubeObject => ({
  kind: 'Pod',
  apiVersion: 'v1',
  metadata: {
    name,
    namespace: 'a',
    uid: `uid-${name}`,
    resourceVersion: '',
    creationTimestamp: 'now',
    labels: labels!,
  },
  spec: { nodeName: 'node-1' },
});

const aState = (pod: KubeObject, revision = 7) => ({
  key: `a/${pod.metadata.name}`,
  storeGeneration: 1,
  revision,
  bytes: encodeCanonical(pod),
});

const facts = (uid: string) => ({ uid, selectables: { labels: { app: 'told' }, fields: { 'spec.nodeName': 'told' } } });

const damaged = {
  key: 'a/x',
  storeGeneration: 1,
  revision: 7,
  bytes: Buffer.from('{"kind":"Pod","apiVersion":"v1","metadata":{"name'),
};

test('an entry is created without parsing if the commit includes its UID and selectable fields', (t) => {
  const entry = aMaker().fromCommit({ ...damaged, ...facts('uid-x') }, undefined);
  t.deepEqual(entry.labels, { app: 'told' });
  t.deepEqual(entry.fields, { 'spec.nodeName': 'told' });
  t.is(entry.resourceVersion, '1000000000007');
  t.throws(() => entry.object, { instanceOf: SyntaxError });
});

test('an unparsed entry is parsed on access, with its resourceVersion, and the result is cached', (t) => {
  const entry = aMaker().fromCommit({ ...aState(aPod('x')), ...facts('uid-x') }, undefined);
  t.is(entry.object.metadata.resourceVersion, '1000000000007');
  t.deepEqual(entry.object['spec'], { nodeName: 'node-1' });
  t.is(entry.object, entry.object);
});

test('an entry takes its UID and selectable fields from the object if the commit lacks them', (t) => {
  const pod = aPod('x', { app: 'web' });
  for (const told of [{}, { uid: 'told' }, { selectables: {} }]) {
    const entry = aMaker().fromCommit({ ...aState(pod), ...told }, undefined);
    t.is(entry.uid, 'uid-x');
    t.deepEqual(entry.labels, { app: 'web' });
    t.is(entry.fields?.['spec.nodeName'], 'node-1');
  }
});

test('parsing newly created objects does not evict parsed objects that were updated', (t) => {
  const maker = aMaker(1);
  const before = maker.fromCommit(aState(aPod('old'), 1), undefined);
  const changed = maker.fromCommit(aState(aPod('old'), 2), before);
  const held = changed.object;
  for (let i = 3; i < 20; i++)
    t.truthy(maker.fromCommit({ ...aState(aPod(`new-${i}`), i), ...facts(`uid-${i}`) }, undefined).object);
  t.is(changed.object, held);
});

test('the objects of a batch stay parsed until announced, and then only up to the cache limit', (t) => {
  const maker = aMaker(1);
  const entries = [3, 4, 5].map((i) =>
    maker.fromCommit({ ...aState(aPod(`new-${i}`), i), ...facts(`uid-${i}`) }, undefined),
  );
  const seen = entries.map((entry) => entry.object);
  for (const [i, entry] of entries.entries()) t.is(entry.object, seen[i]!);
  for (const entry of entries) entry.markAnnounced();
  t.is(entries[2]!.object, seen[2]!);
  t.not(entries[0]!.object, seen[0]!);
  t.deepEqual(entries[0]!.object, seen[0]!);
});

test('the entry for a deleted object is created without parsing, and is parsed on access', (t) => {
  t.notThrows(() => aMaker().createDetached({ ...damaged, ...facts('uid-x') }));
  const entry = aMaker().createDetached({ ...aState(aPod('x')), ...facts('uid-x') });
  t.is(entry.name, 'x');
  t.is(entry.namespace, 'a');
  t.is(entry.object.metadata.resourceVersion, '1000000000007');
  t.is(JSON.parse(Buffer.from(entry.bytes).toString()).metadata.resourceVersion, '1000000000007');
});

test('equal labels and fields are shared between objects, and different ones are not', (t) => {
  const maker = aMaker();
  const [one, two, other] = [
    aPod('one', { app: 'web' }),
    aPod('two', { app: 'web' }),
    aPod('other', { app: 'webs', b: '' }),
  ].map((pod, i) => maker.fromCommit(aState(pod, i + 1), undefined));
  t.is(one!.labels, two!.labels);
  t.is(one!.fields, two!.fields);
  t.deepEqual(other!.labels, { app: 'webs', b: '' });
});

test('loaded objects are parsed, so that corruption is reported with the name of the object', (t) => {
  t.throws(() => aMaker().fromSnapshot(damaged), {
    instanceOf: StoreUnusableError,
    message: /^the stored object pods\/a\/x is damaged: /,
  });
});

test('an entry exposes owner references and finalizers, whether loaded, committed or deleted', (t) => {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: 'uid-owner' }];
  for (const ties of [{}, { ownerReferences }, { finalizers: ['example.com/wait'] }]) {
    const pod = aPod('x');
    const state = aState({ ...pod, metadata: { ...pod.metadata, ...ties } } as KubeObject);
    const maker = aMaker();
    const committed = maker.fromCommit({ ...state, ...facts('uid-x') }, undefined);
    for (const entry of [maker.fromSnapshot(state), committed, maker.createDetached({ ...state, ...facts('uid-x') })]) {
      const { namespace, uid, ownerReferences: owners, finalizers } = entry.ties;
      const told = { ...(owners && { ownerReferences: owners }), ...(finalizers && { finalizers }) };
      t.deepEqual({ namespace, uid, ...told }, { namespace: 'a', uid: 'uid-x', ...ties });
    }
  }
});

test('an entry without owner references or finalizers serves as its own ties, avoiding a copy', (t) => {
  const state = aState(aPod('x'));
  const maker = aMaker();
  for (const entry of [maker.fromSnapshot(state), maker.fromCommit(state, undefined)]) {
    t.is(entry.ties, entry);
    t.is(entry.uid, 'uid-x');
    entry.dropParsed();
    t.is(entry.ties, entry);
    t.is(entry.uid, 'uid-x');
  }
});
