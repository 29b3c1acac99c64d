/**
 * Copies the objects of one store into an empty one. Neither may be in use. Change logs, claims and guards are not
 * copied; their owners recreate them.
 */
import { slotOf, slotsOf } from './slots.js';
import type { CommitEntry, SnapshotStore, StoredSnapshot, StoreType } from './snapshot-store.js';
import { STORE_LIMITS } from './store-limits.js';

/** Returns the bytes to write for an object, or undefined to skip it. */
export type Rewrite = (type: StoreType, snapshot: StoredSnapshot) => Uint8Array | undefined;

type Source = Pick<SnapshotStore, 'types' | 'newest' | 'load'>;
type Target = Pick<SnapshotStore, 'claim' | 'commit' | 'release'>;

const INCARNATION = 'copy~1';

/**
 * Resolves with the number of objects copied. If `to` may have lost commits, as a restarted Redis may, the objects get
 * a store generation above any in `from`, so that no resourceVersion that a client has seen is reused.
 */
export async function copyStore(from: Source, to: Target, rewrite: Rewrite): Promise<number> {
  const newest = await from.newest(await from.types());
  const seenGeneration = Math.max(0, ...[...newest.values()].map(({ storeGeneration }) => storeGeneration));
  let count = 0;
  for (const type of newest.keys()) {
    const slots = Array.from({ length: slotsOf(type) }, (_, slot) => slot);
    const tokens = await to.claim(type, slots, INCARNATION, undefined, seenGeneration);
    const entryOf = (snapshot: StoredSnapshot): readonly SizedEntry[] => {
      const { key } = snapshot;
      const slot = slotOf(type, key);
      const [bytes, token] = [rewrite(type, snapshot), tokens.get(slot)];
      if (!token) throw new Error(`failed to claim ${type}#${slot} in the target store`);
      return bytes ? [{ slot, token, key, expected: 0, write: { kind: 'put', bytes } }] : [];
    };
    for await (const page of from.load(type))
      for (const batch of batchesOf(page.flatMap(entryOf))) {
        const refused = (await to.commit(type, batch)).find(({ kind }) => kind !== 'committed');
        if (refused) throw new Error(`failed to write ${type} to the target store: ${refused.kind}`);
        count += batch.length;
      }
    await to.release(type, slots, INCARNATION);
  }
  return count;
}

type SizedEntry = CommitEntry & { readonly write: { readonly bytes: Uint8Array } };

function* batchesOf(entries: readonly SizedEntry[]): Iterable<readonly CommitEntry[]> {
  const { batchEntriesMax, batchBytesMax } = STORE_LIMITS;
  let batch: CommitEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    const size = entry.write.bytes.byteLength;
    if (batch.length === batchEntriesMax || (batch.length > 0 && bytes + size > batchBytesMax)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(entry);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
