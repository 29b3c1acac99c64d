/**
 * Tables that record who reads them, so that a change invalidates only the computations that depend on it. A row is
 * filed under any number of groups, and readers look up one group at a time.
 */
import { isDeepStrictEqual } from 'node:util';

const NO_ROWS: ReadonlyMap<string, never> = new Map<string, never>();

/** A computation over tables. */
export class TableReader {
  readonly #cleanups: (() => void)[] = [];

  /** `invalidate` is called when a group that was read since the last `reset` changes. */
  constructor(readonly invalidate: () => void) {}

  reset(): void {
    for (const cleanup of this.#cleanups.splice(0)) cleanup();
  }

  onReset(cleanup: () => void): void {
    this.#cleanups.push(cleanup);
  }
}

export class TrackedTable<Row> {
  readonly #rows = new Map<string, Map<string, Row>>();
  readonly #groupsOf = new Map<string, readonly string[]>();
  readonly #readers = new Map<string, Set<TableReader>>();

  /** Returns the group's rows by key. */
  read(group: string, reader?: TableReader): ReadonlyMap<string, Row> {
    if (reader) this.#track(group, reader);
    return this.#rows.get(group) ?? NO_ROWS;
  }

  /** Replaces the rows of a key with one row for each group. */
  set(key: string, rows: ReadonlyMap<string, Row> = NO_ROWS): void {
    for (const group of this.#groupsOf.get(key) ?? []) if (!rows.has(group)) this.#remove(group, key);
    for (const [group, row] of rows) {
      const all = this.#rows.get(group) ?? new Map<string, Row>();
      if (isDeepStrictEqual(all.get(key), row)) continue;
      this.#rows.set(group, all.set(key, row));
      this.#invalidate(group);
    }
    if (rows.size > 0) this.#groupsOf.set(key, [...rows.keys()]);
    else this.#groupsOf.delete(key);
  }

  #remove(group: string, key: string): void {
    const all = this.#rows.get(group)!;
    all.delete(key);
    if (all.size === 0) this.#rows.delete(group);
    this.#invalidate(group);
  }

  #invalidate(group: string): void {
    for (const reader of this.#readers.get(group) ?? []) reader.invalidate();
  }

  #track(group: string, reader: TableReader): void {
    const readers = this.#readers.get(group) ?? new Set();
    if (readers.has(reader)) return;
    this.#readers.set(group, readers.add(reader));
    reader.onReset(() => {
      readers.delete(reader);
      if (readers.size === 0) this.#readers.delete(group);
    });
  }
}
