/**
 * The compact rows of one kind, shared by all its windows. An object is parsed when a window first needs its row, and
 * again only after it has changed.
 */
import type { ChangeEvent } from '../../../runtime/views/change.js';
import type { CacheEntry, ResourceCache } from '../../../runtime/views/resource-cache.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { parseCanonical } from '../../../schemas/meta/canonical.js';
import { type Row, RowFactory } from './row.js';

export class RowIndex {
  /** Called after the rows of the changed objects have been marked as stale. */
  readonly listeners = new Set<(changes: readonly ChangeEvent[]) => void>();
  readonly close: () => void;
  readonly #rows = new Map<string, Row>();
  readonly #factory: RowFactory;

  constructor(
    readonly definition: KindDefinition,
    readonly cache: ResourceCache,
  ) {
    this.#factory = new RowFactory(definition);
    this.close = cache.subscribe((changes) => {
      for (const { key } of changes) {
        const row = this.#rows.get(key);
        if (row) row.isStale = true;
        this.#rows.delete(key);
      }
      for (const listener of this.listeners) listener(changes);
    });
  }

  get size(): number {
    return this.#rows.size;
  }

  /** `entry` must be the cache's current one. */
  rowOf(entry: CacheEntry): Row {
    let row = this.#rows.get(entry.key);
    if (!row) {
      // `entry.object` would evict the parsed objects that controllers are working with.
      row = this.#factory.create(entry.key, parseCanonical(entry.bytes));
      this.#rows.set(entry.key, row);
    }
    return row;
  }
}
