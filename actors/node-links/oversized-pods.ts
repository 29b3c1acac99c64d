/** Chooses the pods that a node's snapshot leaves out, so that it fits into one message. Pure. */
import type { CacheEntry } from '../../runtime/views/resource-cache.js';

/** The bus carries 16 MiB. 250 ordinary pods take about 2 MiB. */
const SNAPSHOT_BYTES_MAX = 12 * 1024 * 1024;

/** Returns the largest pods of the namespaces that take the most room, or none if all fit. */
export function oversizedPods(entries: readonly CacheEntry[]): ReadonlySet<CacheEntry> {
  if (entries.reduce((sum, { bytes }) => sum + bytes.length, 0) <= SNAPSHOT_BYTES_MAX) return new Set();
  const used = new Map<string | undefined, number>();
  const ranked = entries
    .toSorted((a, b) => a.bytes.length - b.bytes.length)
    .map((entry) => {
      const rank = (used.get(entry.namespace) ?? 0) + entry.bytes.length;
      used.set(entry.namespace, rank);
      return { entry, rank };
    })
    .sort((a, b) => a.rank - b.rank);
  let total = 0;
  return new Set(ranked.map(({ entry }) => entry).filter(({ bytes }) => (total += bytes.length) > SNAPSHOT_BYTES_MAX));
}
