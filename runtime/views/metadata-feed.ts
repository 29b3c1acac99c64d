/**
 * The metadata feed of a type: every commit, with each object reduced to a stub that has its identity, owners,
 * finalizers and deletion timestamp. A stub is a valid canonical object, so ordinary caches and change feeds hold it.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { ChangesMessage, MetadataEntry, MetadataMessage } from '../../schemas/messages/changes.js';
import { readMetadata } from '../../schemas/meta/canonical.js';
import { type ObjectKey, type ObjectMeta, splitKey } from '../../schemas/meta/object.js';
import type { SnapshotStore, StoreReads } from '../snapshots/snapshot-store.js';
import type { Committed } from './type-cache.js';

/** Events are more than half of all writes, and no host follows them for long. Pods have summaries instead. */
export const hasMetadataFeed = (type: string): boolean => type !== 'events' && type !== 'pods';

/** The ConfigMaps that controllers maintain stay whole, so that their hosts need not follow all other ConfigMaps. */
function isWholeInMetadataFeed(type: string, key: ObjectKey): boolean {
  if (type !== 'configmaps') return false;
  return (
    key.endsWith('/kube-root-ca.crt') ||
    key === 'kube-public/cluster-info' ||
    key === 'kube-system/extension-apiserver-authentication'
  );
}

const NO_SELECTABLES = {};

const STUB_START = '{"kind":"","apiVersion":"","metadata":{';

const stubDefinitions = new WeakMap<KindDefinition, KindDefinition>();

/** The definition for a cache of stubs, which have no selectable fields. Memoized, because caches compare them. */
export function toStubDefinition(definition: KindDefinition | undefined): KindDefinition | undefined {
  if (!definition) return undefined;
  const stubs = stubDefinitions.get(definition) ?? { ...definition, selectableFields: {}, hasStubs: true };
  stubDefinitions.set(definition, stubs);
  return stubs;
}

/** Returns the fields that few objects have, as JSON text that continues an object; '' if there are none. */
function encodeTies({ ownerReferences, finalizers, deletionTimestamp }: ObjectMeta): string {
  if (!ownerReferences && !finalizers && !deletionTimestamp) return '';
  return `,${JSON.stringify({ ownerReferences, finalizers, deletionTimestamp }).slice(1, -1)}`;
}

function encodeStub(key: ObjectKey, uid: string, ties: string): Buffer {
  const { name, namespace } = splitKey(key);
  return Buffer.from(`${STUB_START}${JSON.stringify({ name, namespace, uid }).slice(1, -1)}${ties}}}`);
}

export function toMetadataEntry(type: string, commit: Committed): MetadataEntry {
  const { revision, kind, key, bytes, object } = commit;
  if (key === undefined || !bytes) return [revision];
  if (isWholeInMetadataFeed(type, key)) return [revision, kind === 'delete', key, bytes];
  const metadata = object?.metadata ?? readMetadata(bytes);
  return [revision, kind === 'delete', key, metadata.uid, encodeTies(metadata)];
}

export function fromMetadataEntry(storeGeneration: number, entry: MetadataEntry): Committed {
  if (entry.length === 1)
    return { kind: 'marker', storeGeneration, revision: entry[0], key: undefined, bytes: undefined };
  const [revision, isDelete, key] = entry;
  const kind = isDelete ? 'delete' : 'put';
  if (entry.length === 4) return { kind, storeGeneration, revision, key, bytes: entry[3] };
  const [, , , uid, ties] = entry;
  return { kind, storeGeneration, revision, key, bytes: encodeStub(key, uid, ties), uid, selectables: NO_SELECTABLES };
}

export function decodeMetadataMessage(message: unknown): readonly [number, Committed[]] {
  const [storeGeneration, entries] = message as MetadataMessage;
  return [storeGeneration, entries.map((entry) => fromMetadataEntry(storeGeneration, entry))];
}

export function decodeChangesMessage(message: unknown): readonly [number, Committed[]] {
  const { storeGeneration, entries } = message as ChangesMessage;
  const commits = entries.map(({ kind, revision, key, bytes, uid, selectables }) => {
    return { kind, storeGeneration, revision, key, bytes, uid, selectables };
  });
  return [storeGeneration, commits];
}

export type FeedStore = StoreReads & Pick<SnapshotStore, 'get' | 'countIndexed'>;

/** The store as the metadata caches read it: loads and log reads return stubs. */
export function reduceToMetadata(store: FeedStore): FeedStore {
  const reduce = <T extends { readonly key?: string | undefined; readonly bytes?: Uint8Array | undefined }>(
    type: string,
    state: T,
  ): T => {
    const { key, bytes } = state;
    if (key === undefined || !bytes || isWholeInMetadataFeed(type, key)) return state;
    const metadata = readMetadata(bytes);
    return { ...state, bytes: encodeStub(key, metadata.uid, encodeTies(metadata)) };
  };
  return {
    newest: (types) => store.newest(types),
    generations: (type) => store.generations(type),
    async get(type, key) {
      const snapshot = await store.get(type, key);
      return snapshot && reduce(type, snapshot);
    },
    async *load(type, slots) {
      for await (const page of store.load(type, slots)) yield page.map((snapshot) => reduce(type, snapshot));
    },
    async readLog(type, from, entriesMax) {
      const read = await store.readLog(type, from, entriesMax);
      return read.kind === 'behind' ? read : { ...read, entries: read.entries.map((entry) => reduce(type, entry)) };
    },
    // Only paginated lists read past states, and no list is served from stubs.
    readPast: () => Promise.resolve({ kind: 'behind' }),
  };
}
