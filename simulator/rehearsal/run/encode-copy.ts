/** Writes a copy straight into a store. Through the API, objects would lose their UIDs and status. */
import { copyStore } from '../../../runtime/snapshots/copy-store.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { encodeCanonical } from '../../../schemas/meta/canonical.js';
import { keyOfObject, type KubeObject } from '../../../schemas/meta/object.js';
import { type ClusterCopy, isStoredType } from '../model/cluster-copy.js';

/** Encodes the objects once, for any number of runs. */
export function encodeCopy(copy: ClusterCopy): (store: SnapshotStore) => Promise<unknown> {
  const lists = Object.entries(copy.objects).filter(([type]) => isStoredType(type));
  const uids = new Set(lists.flatMap(([, objects]) => objects.map(({ metadata }) => metadata.uid)));
  const version = { revision: 0, storeGeneration: 0, runId: '', slot: 0 }; // The store assigns its own.
  const encode = (object: KubeObject) => {
    const metadata = { ...object.metadata };
    // The garbage collector keeps the dependents of an owner whose API it does not know.
    metadata.ownerReferences &&= metadata.ownerReferences.map((owner) =>
      uids.has(owner.uid) ? owner : { ...owner, apiVersion: 'rehearsal.troupe.dev/v1' },
    );
    return { ...version, key: keyOfObject(object), bytes: encodeCanonical({ ...object, metadata }) };
  };
  const pages = new Map(lists.map(([type, objects]) => [type, objects.map(encode)]));
  const source: Parameters<typeof copyStore>[0] = {
    types: async () => [...pages.keys()],
    newest: async (types) => new Map(types.map((type) => [type, version])),
    async *load(type) {
      yield pages.get(type)!;
    },
  };
  return (store) => copyStore(source, store, (_, { bytes }) => bytes);
}
