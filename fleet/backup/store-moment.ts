/** Reads a store that is in use as it was at one moment, without stopping its writers. */
import { isDeepStrictEqual } from 'node:util';
import { slotOf } from '../../runtime/snapshots/slots.js';
import type { Newest, SnapshotStore, StoredSnapshot, StoreType } from '../../runtime/snapshots/snapshot-store.js';

type Revisions = ReadonlyMap<StoreType, Newest>;

/** Each takes one round trip. */
const READS_MAX = 1_000;
const PAGE_ENTRIES_MAX = 512;

/** Revisions that two reads in a row have found were all current at once. Throws if the store is never that quiet. */
export async function readMoment(readNewest: () => Promise<Revisions>): Promise<Revisions> {
  let last = await readNewest();
  for (let reads = 1; reads < READS_MAX; reads++) {
    const next = await readNewest();
    if (isDeepStrictEqual(next, last)) return next;
    last = next;
  }
  throw new Error('the store changes faster than it can be copied: retry under less load');
}

/** Yields each object once, as it was at the revision. Throws if the change log has lost that state. */
export async function* loadAt(
  store: Pick<SnapshotStore, 'load' | 'newest' | 'readPast'>,
  type: StoreType,
  revision: number,
): AsyncGenerator<readonly StoredSnapshot[]> {
  const seen = new Set<string>();
  const isFirst = ({ key }: { readonly key: string }): boolean => seen.size < seen.add(key).size;
  for await (const page of store.load(type)) yield page.filter((one) => one.revision <= revision && isFirst(one));
  const end = (await store.newest([type])).get(type)!.revision;
  for (let from = revision; from < end;) {
    const past = await store.readPast(type, revision, from, PAGE_ENTRIES_MAX);
    if (past.kind === 'behind' || !past.upTo)
      throw new Error(`the change log of ${type} was trimmed before it was copied: retry under less load`);
    const states = past.states.filter(isFirst);
    yield states.flatMap(({ bytes, ...state }) => (bytes ? { ...state, bytes, slot: slotOf(type, state.key) } : []));
    from = past.upTo.revision;
  }
}
