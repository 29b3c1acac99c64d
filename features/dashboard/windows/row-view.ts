/** The rows of one query in order. Windows that differ only in offset, limit and direction share a view. */
import type { ChangeEvent } from '../../../runtime/views/change.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import type { StatusCount } from '../../../schemas/windows/window.js';
import type { Selection } from '../../../gateway/selection.js';
import type { Row } from './row.js';
import { compileSearch, countAndFilter } from './row-filter.js';
import type { RowIndex } from './row-index.js';
import { filterInSlices, insertInSlices, sortByValue, sortInSlices } from './sliced-sort.js';
import type { Sliced, Slicer } from '../../../runtime/process/slicer.js';
import { compareValues, type SortValue, sortValueFor } from './sort-value.js';

export interface ViewQuery {
  /** Undefined for all. */
  readonly namespaces: readonly string[] | undefined;
  readonly selection: Selection;
  readonly search: string;
  /** Keeps only the objects with these UIDs. */
  readonly uids?: readonly string[] | undefined;
  readonly statuses: readonly string[];
  readonly sortBy: string;
}

export interface ViewContent {
  readonly rows: readonly Row[];
  readonly counts: readonly StatusCount[];
}

/** Returns the query of the view to build from, or undefined if `query` needs none. */
export function baseQueryOf(query: ViewQuery): ViewQuery | undefined {
  const isBase = query.search === '' && !query.uids && query.statuses.length === 0 && query.sortBy === '';
  return isBase ? undefined : { ...query, search: '', uids: undefined, statuses: [], sortBy: '' };
}

/** With more changes than this and an eighth of the rows, sorting again is faster than inserting them. */
const INSERTED_MIN = 256;

export class RowView {
  /** Called when the content is outdated. */
  readonly listeners = new Set<() => void>();
  /**
   * The matching objects in order, long before their rows are complete. Never resolves for a view with a base, or once
   * the view has been built.
   */
  preview: Promise<readonly CacheEntry[]>;
  /** The number of rows or, before the view is built, of the objects in its namespaces. */
  size: number;
  readonly #closed = new AbortController();
  readonly #namespaces: ReadonlySet<string | undefined> | undefined;
  readonly #matchesSearch: (row: Row) => boolean;
  readonly #uids: ReadonlySet<string | undefined> | undefined;
  readonly #sortValue: ((row: Row) => SortValue) | undefined;
  #resolvePreview: ((entries: readonly CacheEntry[]) => void) | undefined;
  /** Before the status filter. */
  #sorted: readonly Row[] = [];
  #content: ViewContent | undefined;
  /** The keys whose row in `#sorted` may be stale or missing. Undefined if the view must be built from scratch. */
  #changed: Set<string> | undefined;
  #refreshed: Promise<unknown> = Promise.resolve();

  constructor(
    readonly index: RowIndex,
    private readonly query: ViewQuery,
    private readonly slicer: Slicer,
    /** The same objects in key order and without a search. Starting from its rows saves two lookups per object. */
    private readonly base?: RowView,
  ) {
    this.#namespaces = query.namespaces && new Set(query.namespaces);
    this.#matchesSearch = compileSearch(query.search);
    this.#uids = query.uids && new Set(query.uids);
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
    const content = this.#refreshed.then(async () => {
      const changed = this.#changed;
      if (changed?.size === 0) return this.#content!;
      this.#changed = new Set();
      const work = changed ? this.#applyChanges(changed) : this.#build((await this.base?.refresh())?.rows);
      return this.slicer.run(this.#update(work), this.#closed.signal);
    });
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

  readonly #matches = (row: Row): boolean =>
    (this.#uids?.has(this.index.cache.get(row.key)?.uid) ?? true) && this.#matchesSearch(row);

  /** The lists are in key order, and so is their concatenation. */
  #lists(): (readonly CacheEntry[])[] {
    const prefixes = this.query.namespaces?.map((namespace) => `${namespace}/`).sort();
    return prefixes?.map((prefix) => this.index.cache.list(prefix.slice(0, -1))) ?? [this.index.cache.list()];
  }

  *#update(work: Sliced<readonly Row[]>): Sliced<ViewContent> {
    this.#sorted = yield* work;
    this.size = this.#sorted.length;
    this.#content = yield* countAndFilter(this.#sorted, this.query.statuses);
    // The entries retain their bytes.
    this.preview = new Promise(() => {});
    this.#resolvePreview = undefined;
    return this.#content;
  }

  *#build(baseRows: readonly Row[] | undefined): Sliced<readonly Row[]> {
    const { selection, search, uids } = this.query;
    if (baseRows) return yield* this.#sort(search || uids ? yield* filterInSlices(baseRows, this.#matches) : baseRows);
    const entries: CacheEntry[][] = [];
    for (const list of this.#lists())
      entries.push(yield* filterInSlices(list, (entry) => !selection.hasSelectors || selection.matches(entry)));
    const all = entries.length === 1 ? entries[0]! : entries.flat();
    this.#resolvePreview?.(all);
    return yield* this.#readRows(all);
  }

  *#applyChanges(keys: ReadonlySet<string>): Sliced<Row[]> {
    const ordered = yield* sortInSlices([...keys], compareValues);
    const added = yield* this.#sort(yield* this.#readRows(ordered.map((key) => ({ key }))));
    // A row that has become stale since then stays until the next refresh replaces it.
    const remaining = yield* filterInSlices(this.#sorted, (row) => !row.isStale || !keys.has(row.key));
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
      const entry = index.cache.get(key);
      const indexed = index.size;
      const row = entry && (!query.selection.hasSelectors || query.selection.matches(entry)) && index.rowOf(entry);
      if (row && this.#matches(row)) rows.push(row);
      const wasParsed = index.size > indexed;
      if (wasParsed || i % 256 === 255) yield;
    }
    return rows;
  }

  /** `rows` are in key order, which rows with equal values keep. */
  *#sort(rows: readonly Row[]): Sliced<readonly Row[]> {
    return this.#sortValue ? yield* sortByValue(rows, this.#sortValue, compareValues) : rows;
  }
}
