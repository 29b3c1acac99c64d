/**
 * The protocol of `GET /troupe/v1/window`: a few consecutive rows of a table that the server filters, sorts and counts.
 * With `watch=true`, the response has one JSON object per line, of which a Status is the last.
 */
import type { Cell, Column } from '../kinds/kind.js';
import type { Health } from './row-health.js';

export const WINDOW_PATH = '/troupe/v1/window';
export const WINDOW_ROWS_MAX = 200;
/** The `sortBy` of the default order, which is by namespace and then by name. */
export const SORT_BY_NAMESPACE = 'Namespace';
/** The `sortBy` that puts the most severe status first. */
export const SORT_BY_HEALTH = 'Health';

/** A cell that shows the time since `sinceMs`, as in `3 (5m ago)`. Clients keep it current without any traffic. */
export interface AgeCell {
  readonly sinceMs: number;
  readonly before?: string;
  readonly after?: string;
}

export type WindowCell = Cell | AgeCell;

export interface WindowRow {
  /** `namespace/name`, or `name`. */
  readonly key: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly uid: string;
  /** Empty for kinds that have none. */
  readonly status: string;
  readonly health: Health;
  /** In the order of the columns. Long texts are truncated. */
  readonly cells: readonly WindowCell[];
}

export interface StatusCount {
  readonly status: string;
  readonly health: Health;
  readonly count: number;
}

/** The part of a query that the user may list. */
export interface QueryScope {
  /** Absent if the query covers the whole cluster. */
  readonly namespaces?: readonly string[] | undefined;
  /** The requested namespaces that were left out. */
  readonly forbidden?: readonly string[] | undefined;
}

interface WindowContent {
  /** The number of rows that match all filters. */
  readonly total: number;
  /** Ignores the `status` filter. Most severe first. Absent while the server is still reading the objects. */
  readonly counts?: readonly StatusCount[] | undefined;
  readonly rows: readonly WindowRow[];
}

/** The response without `watch`, and the first line with it. */
export interface Window extends WindowContent {
  readonly kind: 'Window';
  /** The server's time, against which ages are computed. */
  readonly nowMs: number;
  readonly columns: readonly Column[];
  readonly scope: QueryScope;
  readonly offset: number;
}

/** `rows` has only the rows that are new in the window or have changed. */
export interface WindowChange extends WindowContent {
  readonly kind: 'WindowChange';
  /** The keys of all rows in order. Absent if they have not changed. */
  readonly keys?: readonly string[] | undefined;
}

export function applyWindowChange(window: Window, { total, counts, keys, rows }: WindowChange): Window {
  const byKey = new Map([...window.rows, ...rows].map((row) => [row.key, row]));
  const order = keys ?? window.rows.map(({ key }) => key);
  return { ...window, total, counts, rows: order.flatMap((key) => byKey.get(key) ?? []) };
}
