import test from 'ava';
import { decode, encode } from '../../../../bus/codec.js';
import { fromMetadataEntry, toMetadataEntry } from '../../../../runtime/views/metadata-feed.js';
import type { MetadataEntry } from '../../../../schemas/messages/changes.js';
import { encodeCanonical, readMetadata } from '../../../../schemas/meta/canonical.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ChangeFeeds } from '../../../../runtime/views/change-feeds.js';
import { TypeCaches } from '../../../../runtime/views/type-caches.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { FeedStage, TYPE } from './feed-stage.js';

function overTheBus(name: string, more: object = {}) {
  const metadata = { name, namespace: 'n', uid: 'u', annotations: { a: 'x'.repeat(2_000) }, ...more };
  const bytes = encodeCanonical({ kind: 'ConfigMap', apiVersion: 'v1', metadata } as unknown as KubeObject);
  const sent = encode(toMetadataEntry(TYPE, { kind: 'put', storeGeneration: 1, revision: 7, key: `n/${name}`, bytes }));
  return { length: sent.length, metadata: readMetadata(fromMetadataEntry(1, decode(sent) as MetadataEntry).bytes!) };
}

test('a stub has the identity, owners, finalizers and deletion timestamp of its object, and nothing else', (t) => {
  const ties = {
    ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'quote"}', uid: 'o', blockOwnerDeletion: true }],
    finalizers: ['orphan'],
    deletionTimestamp: '2026-01-01T00:00:00Z',
  };
  t.deepEqual<object, object>(overTheBus('a', ties).metadata, { name: 'a', namespace: 'n', uid: 'u', ...ties });
  t.true(overTheBus('a').length < 20);
});

test('a ConfigMap that a controller maintains is sent whole', (t) => {
  t.is(overTheBus('kube-root-ca.crt').metadata.annotations?.['a']?.length, 2_000);
});

test('a metadata cache follows a host of an earlier release, which publishes no stubs, through the log', async (t) => {
  const stage = new FeedStage();
  const writer = await stage.writer();
  await writer.put('loaded', { colour: 'red' });
  const { store, bus, clock } = stage;
  const ports = { store, bus, clock, random: new SystemRandom(), turn: new SystemTurn(), logger: silentLogger };
  const feeds = { feeds: new ChangeFeeds(ports), metadataFeeds: ChangeFeeds.ofMetadata(ports) };
  const cache = await new TypeCaches(kindByType, store, clock, { soleWriter: false, ...feeds }).metadata!.of(TYPE);
  stage.heads();
  await writer.put('logged', { colour: 'red' });
  for (let i = 0; i < 15; i++) await clock.advance(100).then(settle);
  t.deepEqual(
    cache.list().map(({ uid, object }) => [uid, object.metadata.labels]),
    [
      ['uid-loaded', undefined],
      ['uid-logged', undefined],
    ],
  );
});
