/**
 * Supplies the types for marker commits in cluster mode, where commits reach the caches over the bus. Revisions are
 * read from the store, and the states are empty because a marker changes no object.
 */
import type { KindCatalog } from '../kinds/kind-catalog.js';
import type { OwnedShards } from '../shards/owned-shards.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';
import type { MarkedType } from './markers.js';

/** Returns the types whose slot 0 this host owns, with their latest revisions. */
export async function newestTypes(
  store: SnapshotStore,
  kinds: KindCatalog,
  shards: OwnedShards,
): Promise<MarkedType[]> {
  const owned = kinds.stored.filter(({ type }) => shards.token(type, 0) !== undefined);
  const newest = await store.newest(owned.map(({ type }) => type));
  return owned
    .filter(({ type }) => newest.has(type))
    .map((definition) => ({
      type: definition.type,
      definition,
      revision: newest.get(definition.type)!.revision,
      get: () => undefined,
      entries: () => [],
      applyCommits: (commits) => commits.map(() => undefined),
    }));
}
