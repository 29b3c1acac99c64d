/** Loads the rows around the visible ones: from a window, or from a Table for kinds that the server does not store. */
import { useCallback, useEffect, useMemo, useRef, useState } from 'react';
import type { Cell, Column } from '../../../schemas/kinds/kind.js';
import { type Window, WINDOW_ROWS_MAX } from '../../../schemas/windows/window.js';
import { withQuery } from '../../api/request.js';
import type { Live } from '../../data/live.js';
import { resourcePath } from '../../data/resource.js';
import { useJson } from '../../data/use-json.js';
import { useWindow, type WindowQuery } from '../../data/use-window.js';

interface Table {
  readonly columnDefinitions?: readonly Column[];
  readonly metadata: { readonly continue?: string };
  readonly rows?: readonly {
    cells: Cell[];
    object?: { metadata: { name: string; namespace?: string; uid?: string } };
  }[];
}

export interface Rows extends Live<Window> {
  readonly query: WindowQuery;
  /** Whether `data` still belongs to an earlier filter or order. */
  readonly isStale: boolean;
  readonly onRange: (first: number, last: number) => void;
  /** The rows are a plain list, which cannot be sorted and may be truncated. */
  readonly plain?: { readonly isTruncated: boolean };
}

/** The window moves when the visible rows come this close to its edge. */
const MARGIN_ROWS = 20;
/** Dragging the scroll bar loads only the places where it rests. */
const SETTLE_MS = 40;
const TABLE_ROWS_MAX = 1_000;
const TABLE_OPTIONS = { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1', everyMs: 10_000 };

function toWindow(
  { columnDefinitions = [], rows: all = [] }: Table,
  namespaces: readonly string[],
  search: string,
): Window {
  const words = search.toLowerCase().split(' ');
  const rows = all.flatMap(({ cells, object }) => {
    const { name = String(cells[0]), namespace, uid = '' } = object?.metadata ?? {};
    const key = namespace ? `${namespace}/${name}` : name;
    const text = `${key} ${cells.join(' ')}`.toLowerCase();
    const isInScope = namespaces.length === 0 || namespaces.includes(namespace ?? '');
    const row = { key, namespace, name, uid, status: '', health: 'neutral' as const, cells };
    return isInScope && words.every((word) => text.includes(word)) ? [row] : [];
  });
  return {
    kind: 'Window',
    nowMs: 0,
    columns: columnDefinitions,
    scope: {},
    offset: 0,
    total: rows.length,
    counts: [],
    rows,
  };
}

export function useRows(query: WindowQuery): Rows {
  const id = JSON.stringify(query);
  const [position, setPosition] = useState({ id, offset: 0 });
  const offset = position.id === id ? position.offset : 0;
  if (position.id !== id) setPosition({ id, offset });
  const timer = useRef<number>(undefined);
  useEffect(() => () => clearTimeout(timer.current), []);
  const onRange = useCallback(
    (first: number, last: number) => {
      clearTimeout(timer.current);
      if (Math.max(0, first - MARGIN_ROWS) >= offset && last + MARGIN_ROWS <= offset + WINDOW_ROWS_MAX) return;
      const centered = Math.max(0, Math.round((first + last - WINDOW_ROWS_MAX) / 2));
      if (centered !== offset)
        timer.current = window.setTimeout(() => setPosition({ id, offset: centered }), SETTLE_MS);
    },
    [id, offset],
  );
  const live = useWindow({ ...query, offset, limit: WINDOW_ROWS_MAX });
  const loadedId = useRef(id);
  if (!live.isLoading) loadedId.current = id;

  const { resource, namespaces = [], labelSelector, fieldSelector, search = '' } = query;
  const isPlain = live.error?.code === 404;
  const path = resourcePath(resource, namespaces.length === 1 ? namespaces[0] : undefined);
  const tablePath = withQuery(path, { labelSelector, fieldSelector, limit: TABLE_ROWS_MAX });
  const table = useJson<Table>(isPlain ? tablePath : undefined, TABLE_OPTIONS);
  const data = useMemo(() => table.data && toWindow(table.data, namespaces, search), [table.data, id]);
  if (!isPlain) return { ...live, query, isStale: loadedId.current !== id, onRange };
  const plain = { isTruncated: Boolean(table.data?.metadata.continue) };
  return { ...table, data, query, isStale: false, onRange: () => {}, plain };
}
