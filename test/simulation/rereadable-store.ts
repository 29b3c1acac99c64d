/** A memory store that, like the embedded one, returns an object's current bytes at once, so caches can unload them. */
import { MemoryStore, type MemoryStoreOptions } from '../../runtime/snapshots/memory-store.js';
import { slotOf } from '../../runtime/snapshots/slots.js';
import type { LogEntry, StoredSnapshot, StoreType } from '../../runtime/snapshots/snapshot-store.js';

export class RereadableStore extends MemoryStore {
  /** The last durable log entry of each object, by address. */
  readonly #latest: ReadonlyMap<string, LogEntry>;

  constructor(options: MemoryStoreOptions) {
    const latest = new Map<string, LogEntry>();
    const onDurable = (type: StoreType, entries: readonly LogEntry[]): void => {
      for (const entry of entries) latest.set(`${type}/${entry.key}`, entry);
      options.onDurable?.(type, entries);
    };
    super({ ...options, onDurable });
    this.#latest = latest;
  }

  readWithNeighbours(type: StoreType, key: string): readonly StoredSnapshot[] {
    const entry = this.#latest.get(`${type}/${key}`);
    if (entry?.kind !== 'put') return [];
    const { storeGeneration, revision, bytes } = entry;
    return [{ key, slot: slotOf(type, key), storeGeneration, revision, bytes: bytes! }];
  }
}
