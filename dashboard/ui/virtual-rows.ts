/** The state of a VirtualTable: the visible range, the cursor, and an order that stands still under the pointer. */
import { type RefObject, useCallback, useLayoutEffect, useRef, useState } from 'react';

/** The height of every row, and of the header. */
export const ROW_PX = 32;

export interface LoadedRows<T> {
  readonly rows: readonly T[];
  readonly offset: number;
  readonly total: number;
}

export function useVisibleRange(element: RefObject<HTMLElement | null>): {
  first: number;
  count: number;
  onScroll: () => void;
} {
  const [first, setFirst] = useState(0);
  const [count, setCount] = useState(30);
  const onScroll = useCallback(() => {
    if (!element.current) return;
    setFirst(Math.max(0, Math.floor(element.current.scrollTop / ROW_PX)));
    setCount(Math.ceil(element.current.clientHeight / ROW_PX));
  }, [element]);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(onScroll);
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, [element, onScroll]);
  return { first, count, onScroll };
}

export interface Cursor {
  readonly element: RefObject<HTMLDivElement | null>;
  readonly index: number;
  /** Also focuses the table, and scrolls the row into view. */
  readonly moveTo: (index: number) => void;
  readonly reset: () => void;
}

/** The row that keys act on. It follows its object when the order changes. */
export function useCursor({ rows, offset, total }: LoadedRows<{ readonly key: string }>): Cursor {
  const element = useRef<HTMLDivElement>(null);
  const [position, setPosition] = useState<{ index: number; key?: string }>({ index: 0 });
  const found = rows.findIndex(({ key }) => key === position.key);
  const clamp = (index: number): number => Math.max(0, Math.min(index, total - 1));
  const moveTo = (wanted: number): void => {
    const [index, table] = [clamp(wanted), element.current];
    setPosition({ index, key: rows[index - offset]?.key });
    if (!table) return;
    table.focus({ preventScroll: true });
    table.scrollTop = Math.min(index * ROW_PX, Math.max(table.scrollTop, (index + 2) * ROW_PX - table.clientHeight));
  };
  const reset = useCallback(() => {
    setPosition({ index: 0 });
    if (element.current) element.current.scrollTop = 0;
  }, []);
  return { element, index: clamp(found < 0 ? position.index : offset + found), moveTo, reset };
}

/**
 * While `isHeld`, rows keep their places: their cells still change, removed ones stay with `isGone`, and new ones appear
 * only at the end of the table. A new `source`, such as another query, starts over.
 */
export function useHeldRows<T extends { readonly key: string }>(
  live: LoadedRows<T>,
  source: unknown,
  isHeld: boolean,
): LoadedRows<T & { readonly isGone?: boolean }> & { readonly isOutdated: boolean } {
  const last = useRef({ source, shown: live });
  const { shown } = last.current;
  if (!isHeld || last.current.source !== source) {
    last.current = { source, shown: live };
    return { ...live, isOutdated: false };
  }
  const current = new Map(live.rows.map((row) => [row.key, row]));
  const rows = shown.rows.map((row) => current.get(row.key) ?? { ...row, isGone: true });
  for (const { key } of rows) current.delete(key);
  const mayAppend = shown.offset + rows.length >= shown.total && rows.length < 2 * live.rows.length;
  if (mayAppend) rows.push(...current.values());
  last.current.shown = { ...shown, rows, total: Math.max(shown.total, shown.offset + rows.length) };
  const isOutdated = rows.length !== live.rows.length || rows.some(({ key }, i) => key !== live.rows[i]!.key);
  return { ...last.current.shown, isOutdated };
}
