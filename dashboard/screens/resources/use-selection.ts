/** The selected rows, by UID. A row stays selected only while its object exists and matches the current filter. */
import { useRef, useState } from 'react';
import { WINDOW_ROWS_MAX, type WindowRow } from '../../../schemas/windows/window.js';
import type { FilterCheck } from '../../actions/change-each.js';
import { readWindow, useWindow, type WindowQuery } from '../../data/use-window.js';
import { toast, toastError } from '../../ui/toast.js';
import type { LoadedRows } from '../../ui/virtual-rows.js';
import type { TableSelection } from '../../ui/virtual-table.js';
import type { Rows } from './use-rows.js';

type ShownRow = WindowRow & { readonly isGone?: boolean };
type RowsByUid = ReadonlyMap<string, WindowRow>;

export interface Selection extends TableSelection<ShownRow> {
  readonly rows: readonly WindowRow[];
  /** Whether the rows of a range are still being read. */
  readonly isPending: boolean;
  /** Undefined if every existing object matches. */
  readonly stillMatches: FilterCheck | undefined;
}

interface State {
  /** Has a new identity whenever the selection starts over, so that a range that arrives later is dropped. */
  readonly round: { readonly filterId: string };
  readonly byUid: RowsByUid;
  readonly pendingRanges: number;
}

/** One end of a range. */
interface Place {
  readonly uid: string;
  readonly index: number;
}

const TOO_MANY = `At most ${WINDOW_ROWS_MAX} rows can be selected`;

const emptyState = (filterId: string): State => ({ round: { filterId }, byUid: new Map(), pendingRanges: 0 });

function withRows(selected: RowsByUid, rows: readonly WindowRow[], isSelected: boolean): RowsByUid {
  const next = new Map(selected);
  for (const row of rows)
    if (!isSelected) next.delete(row.uid);
    else if (next.size < WINDOW_ROWS_MAX) next.set(row.uid, row);
  return next;
}

/** Undefined unless `rows` has both ends. */
function rowsBetween<T extends WindowRow>(rows: readonly T[], ends: readonly Place[]): readonly T[] | undefined {
  const indexes = ends.map((end) => rows.findIndex(({ uid }) => uid === end.uid));
  return indexes.includes(-1) ? undefined : rows.slice(Math.min(...indexes), Math.max(...indexes) + 1);
}

/** Reads a window that is centered on the range, since its rows may have moved. */
async function readRange(query: WindowQuery, [from, to]: readonly [Place, Place]): Promise<readonly WindowRow[]> {
  const offset = Math.max(0, Math.ceil((from.index + to.index + 1 - WINDOW_ROWS_MAX) / 2));
  const range = rowsBetween((await readWindow({ ...query, offset, limit: WINDOW_ROWS_MAX })).rows, [from, to]);
  if (!range) throw new Error('The table has changed. Select the first row again.');
  return range;
}

const filterOf = ({ sortBy: _column, descending: _order, ...filter }: WindowQuery): WindowQuery => filter;

function filterCheckOf({ query, plain }: Rows): FilterCheck | undefined {
  const isFiltered = query.labelSelector || query.fieldSelector || query.search || query.status?.length;
  if (plain || !isFiltered) return undefined;
  return async ({ uid }) => (await readWindow({ ...filterOf(query), uids: [uid] })).total > 0;
}

/** The selected rows that are gone or no longer match. The table cannot tell, since it has only the nearby rows. */
function useDepartedRows({ query, plain, data }: Rows, selected: RowsByUid): WindowRow[] {
  const uids = [...selected.keys()];
  const followed = useWindow(
    plain || uids.length === 0 ? undefined : { ...filterOf(query), uids, limit: WINDOW_ROWS_MAX },
  );
  const current = plain ? data : followed.isLoading ? undefined : followed.data;
  if (!current) return [];
  const remaining = new Set(current.rows.map(({ uid }) => uid));
  return [...selected.values()].filter(({ uid }) => !remaining.has(uid));
}

/** `shown` are the rows as the table has them, which may be held in place. */
export function useSelection(source: Rows, shown: LoadedRows<ShownRow>): Selection {
  const filterId = JSON.stringify(filterOf(source.query));
  const [stored, setState] = useState(() => emptyState(filterId));
  const state = stored.round.filterId === filterId ? stored : emptyState(filterId);
  const departed = useDepartedRows(source, state.byUid);
  const byUid = withRows(state.byUid, departed, false);
  if (state !== stored || departed.length > 0) setState({ ...state, byUid });
  const anchor = useRef<Place & { readonly round: State['round'] }>(undefined);

  const update = (change: (now: State) => Partial<State>): void =>
    setState((now) => (now.round === state.round ? { ...now, ...change(now) } : now));
  const isSelectable = ({ uid, isGone }: ShownRow): boolean => !source.isStale && !isGone && uid !== '';
  const set = (rows: readonly ShownRow[], isSelected: boolean): void => {
    const chosen = isSelected ? rows.filter((row) => isSelectable(row) && !byUid.has(row.uid)) : rows;
    if (isSelected && byUid.size + chosen.length > WINDOW_ROWS_MAX) toast(TOO_MANY, 'warning');
    update((now) => ({ byUid: withRows(now.byUid, chosen, isSelected) }));
  };
  const setRange = (ends: readonly [Place, Place], isSelected: boolean): void => {
    const loaded = rowsBetween(shown.rows, ends);
    if (loaded) return set(loaded, isSelected);
    if (Math.abs(ends[0].index - ends[1].index) >= WINDOW_ROWS_MAX) return toast(TOO_MANY, 'warning');
    update((now) => ({ pendingRanges: now.pendingRanges + 1 }));
    void readRange(source.query, ends)
      .then((rows) => set(rows, isSelected))
      .catch((error: unknown) => toastError('The range was not selected', error))
      .finally(() => update((now) => ({ pendingRanges: now.pendingRanges - 1 })));
  };
  const toggle = (index: number, isRange: boolean): void => {
    const row = shown.rows[index - shown.offset];
    if (!row || !isSelectable(row)) return;
    const [from, to] = [anchor.current, { uid: row.uid, index, round: state.round }];
    anchor.current = to;
    if (isRange && from?.round === state.round) setRange([from, to], !byUid.has(row.uid));
    else set([row], !byUid.has(row.uid));
  };
  return {
    rows: [...byUid.values()],
    size: byUid.size,
    isPending: state.pendingRanges > 0,
    stillMatches: filterCheckOf(source),
    has: ({ uid }) => byUid.has(uid),
    isSelectable,
    toggle,
    selectAll: () => set(shown.rows, true),
    clear: () => update(() => emptyState(filterId)),
  };
}
