/** The rows of one query in order. Windows that differ only in offset, limit and direction share a view. */
import type { ChangeEvent } from '../../runtime/views/change.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';
import type { StatusCount } from '../../schemas/windows/window.js';
import type { Selection } from '../selection.js';
import type { Row } from './row.js';
import { compileSearch, countAndFilter } from './row-filter.js';
import type { RowIndex } from './row-index.js';
import { insertInSlices, sortInSlices } from './sliced-sort.js';
import { isPausePoint, type Sliced, type Slicer } from './slicer.js';
import { compareValues, type SortValue, sortValueFor } from './sort-value.js';

export interface ViewQuery {
  /** Undefined for all. */
  readonly namespaces: readonly string[] | undefined;
  readonly selection: Selection;
  readonly search: string;
  readonly statuses: readonly string[];
  readonly sortBy: string;
}

export interface ViewContent {
  readonly rows: readonly Row[];
  readonly counts: readonly StatusCount[];
}

/** With more changes than this and an eighth of the rows, sorting again is faster than inserting them. */
const INSERTED_MIN = 256;

export class RowView {
  /** Called when the content is outdated. */
  readonly listeners = new Set<() => void>();
  /**
   * The matching objects in order, long before their rows are complete. Never resolves if the query depends on the
   * cells, or once the view has been built.
   */
  preview: Promise<readonly CacheEntry[]>;
  /** The number of rows or, before the view is built, of the objects in its namespaces. */
  size: number;
  readonly #closed = new AbortController();
  readonly #namespaces: ReadonlySet<string | undefined> | undefined;
  readonly #matchesSearch: (row: Row) => boolean;
  readonly #sortValue: ((row: Row) => SortValue) | undefined;
  #resolvePreview: ((entries: readonly CacheEntry[]) => void) | undefined;
  /** Before the status filter. */
  #sorted: readonly Row[] = [];
  #content: ViewContent | undefined;
  /** The keys whose row in `#sorted` is stale or missing. Undefined if the view must be built from scratch. */
  #changed: Set<string> | undefined;
  #refreshed: Promise<unknown> = Promise.resolve();

  constructor(
    readonly index: RowIndex,
    private readonly query: ViewQuery,
    private readonly slicer: Slicer,
  ) {
    this.#namespaces = query.namespaces && new Set(query.namespaces);
    this.#matchesSearch = compileSearch(query.search);
    this.#sortValue = sortValueFor(index.definition.columns, query.sortBy);
    this.preview = new Promise((resolve) => (this.#resolvePreview = resolve));
    this.size = query.namespaces ? this.#lists().reduce((sum, list) => sum + list.length, 0) : index.cache.size;
    index.listeners.add(this.#onChanges);
  }

  get isBuilt(): boolean {
    return this.#content !== undefined;
  }

  /** Resolves with content that includes all changes before the call. Rejects if the view is closed meanwhile. */
  refresh(): Promise<ViewContent> {
    const content = this.#refreshed.then(() =>
      this.#changed?.size === 0 ? this.#content! : this.slicer.run(this.#update(), this.#closed.signal),
    );
    this.#refreshed = content.catch(() => (this.#changed = undefined));
    return content;
  }

  close(): void {
    this.#closed.abort();
    this.index.listeners.delete(this.#onChanges);
  }

  readonly #onChanges = (changes: readonly ChangeEvent[]): void => {
    const relevant = changes.filter(
      (change) => (this.#namespaces?.has(change.entry?.namespace) ?? true) && this.query.selection.eventOf(change),
    );
    if (relevant.length === 0) return;
    for (const { key } of relevant) this.#changed?.add(key);
    if ((this.#changed?.size ?? 0) > Math.max(INSERTED_MIN, this.size / 8)) this.#changed = undefined;
    for (const listener of this.listeners) listener();
  };

  /** The lists are in key order, and so is their concatenation. */
  #lists(): (readonly CacheEntry[])[] {
    const prefixes = this.query.namespaces?.map((namespace) => `${namespace}/`).sort();
    return prefixes?.map((prefix) => this.index.cache.list(prefix.slice(0, -1))) ?? [this.index.cache.list()];
  }

  *#update(): Sliced<ViewContent> {
    const changed = this.#changed;
    this.#changed = new Set();
    this.#sorted = changed ? yield* this.#applyChanges(changed) : yield* this.#build();
    this.size = this.#sorted.length;
    this.#content = yield* countAndFilter(this.#sorted, this.query.statuses);
    // The entries retain their bytes.
    this.preview = new Promise(() => {});
    this.#resolvePreview = undefined;
    return this.#content;
  }

  *#build(): Sliced<Row[]> {
    const { selection, search, statuses } = this.query;
    const entries: CacheEntry[] = [];
    for (const list of this.#lists())
      for (let i = 0; i < list.length; i++) {
        if (!selection.hasSelectors || selection.matches(list[i]!)) entries.push(list[i]!);
        if (isPausePoint(i)) yield;
      }
    if (!this.#sortValue && search === '' && statuses.length === 0) this.#resolvePreview?.(entries);
    return yield* this.#sort(yield* this.#readRows(entries));
  }

  *#applyChanges(keys: ReadonlySet<string>): Sliced<Row[]> {
    const ordered = yield* sortInSlices([...keys], compareValues);
    const added = yield* this.#sort(yield* this.#readRows(ordered.map((key) => ({ key }))));
    const remaining: Row[] = [];
    for (let i = 0; i < this.#sorted.length; i++) {
      const row = this.#sorted[i]!;
      // A row that has become stale since then stays until the next refresh replaces it.
      if (!row.isStale || !keys.has(row.key)) remaining.push(row);
      if (isPausePoint(i)) yield;
    }
    const value = this.#sortValue ?? (() => null);
    const compare = (a: Row, b: Row) => compareValues(value(a), value(b)) || compareValues(a.key, b.key);
    return yield* insertInSlices(remaining, added, compare);
  }

  /** Returns the current rows of those objects that still exist and match. */
  *#readRows(objects: readonly { readonly key: string }[]): Sliced<Row[]> {
    const { index, query } = this;
    const rows: Row[] = [];
    for (let i = 0; i < objects.length; i++) {
      const { key } = objects[i]!;
      this.#changed?.delete(key);
      const entry = index.cache.get(key);
      const indexed = index.size;
      const row = entry && (!query.selection.hasSelectors || query.selection.matches(entry)) && index.rowOf(entry);
      if (row && this.#matchesSearch(row)) rows.push(row);
      const wasParsed = index.size > indexed;
      if (wasParsed || i % 256 === 255) yield;
    }
    return rows;
  }

  /** `rows` are in key order, which rows with equal values keep. */
  *#sort(rows: Row[]): Sliced<Row[]> {
    if (!this.#sortValue) return rows;
    const values: SortValue[] = [];
    const positions: number[] = [];
    for (let i = 0; i < rows.length; i++) {
      values.push(this.#sortValue(rows[i]!));
      positions.push(i);
      if (isPausePoint(i)) yield;
    }
    const order = yield* sortInSlices(positions, (a, b) => compareValues(values[a]!, values[b]!));
    return order.map((position) => rows[position]!);
  }
}
