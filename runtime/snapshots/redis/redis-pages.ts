/**
 * Reads all objects of a type in pages of bounded size. Each page takes one round trip, and the next is prefetched
 * while the current one is consumed.
 */
import type { StoredSnapshot } from '../snapshot-store.js';
import type { StoreLimits } from '../store-limits.js';
import type { RedisLink } from './redis-link.js';
import { decodeSnapshot } from './redis-rows.js';
import { PAGE } from './read-scripts.js';

type PageAnswer = [done: number, cursor: Buffer, ...parts: [bucket: Buffer, items: Buffer[], heads: Buffer[]][]];

export async function* readPages(
  link: RedisLink,
  tag: string,
  buckets: readonly number[],
  wanted: ReadonlySet<number> | undefined,
  limits: StoreLimits,
): AsyncIterable<readonly StoredSnapshot[]> {
  const read = (left: readonly number[], cursor: string | Buffer) =>
    link.read(PAGE, tag, [cursor, limits.pageEntriesMax, limits.pageBytesMax, ...left]) as Promise<PageAnswer>;
  const seen = new SeenInBucket();
  let left = buckets;
  let next: Promise<PageAnswer> | undefined = read(left, '0');
  while (next) {
    const [done, cursor, ...parts]: PageAnswer = await next;
    left = left.slice(done);
    next = left.length > 0 ? read(left, cursor) : undefined;
    next?.catch(() => {}); // The error is thrown when this page is awaited.
    const snapshots = parts.flatMap(([bucket, items, heads]) =>
      decodeSnapshots(bucket.toString(), items, heads, seen, wanted),
    );
    for (let i = 0; i < snapshots.length; i += limits.pageEntriesMax)
      yield snapshots.slice(i, i + limits.pageEntriesMax);
  }
}

function decodeSnapshots(
  bucket: string,
  items: readonly Buffer[],
  heads: readonly Buffer[],
  seen: SeenInBucket,
  wanted: ReadonlySet<number> | undefined,
): StoredSnapshot[] {
  const found: StoredSnapshot[] = [];
  for (let i = 0; i < items.length; i += 2) {
    const key = (items[i] as Buffer).toString();
    if (!seen.isNew(bucket, key)) continue;
    const snapshot = decodeSnapshot(key, items[i + 1] as Buffer, heads[i / 2] as Buffer);
    if (!wanted || wanted.has(snapshot.slot)) found.push(snapshot);
  }
  return found;
}

/** Removes duplicates, which HSCAN can return while a hash is being resized. */
class SeenInBucket {
  #bucket = '';
  #keys = new Set<string>();

  isNew(bucket: string, key: string): boolean {
    if (bucket !== this.#bucket) {
      this.#bucket = bucket;
      this.#keys = new Set();
    }
    const size = this.#keys.size;
    return this.#keys.add(key).size > size;
  }
}
