/**
 * The scrolling part of the log viewer. Only a window of the rows is in the page. It follows the newest line until the
 * reader scrolls up, and then shows the rows of that moment, so that nothing moves however fast the log grows.
 */
import {
  type KeyboardEvent,
  type ReactElement,
  type ReactNode,
  useEffect,
  useLayoutEffect,
  useRef,
  useState,
} from 'react';
import type { LogRow } from '../../../schemas/dashboard/log-timeline.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { Button } from '../../ui/button.js';
import { plural } from '../../ui/text.js';
import { LogRowView, type RowLook } from './log-row.js';
import type { LogState } from './log-stream.js';

interface Paused {
  readonly rows: readonly LogRow[];
  readonly received: number;
  readonly start: number;
  readonly end: number;
}

/** More than a tall screen shows. */
const STEP_ROWS = 100;
const WINDOW_ROWS = 3 * STEP_ROWS;
/** The window moves when the reader is this close to its edge. */
const EDGE_PIXELS = 300;

interface LogListProps {
  readonly state: LogState;
  readonly look: RowLook;
  readonly top: ReactNode;
  /** A row of an earlier search. The list opens at the same line, instead of at the newest. */
  readonly startAt: LogRow | undefined;
}

/** Lines that a container wrote at once have the same time. */
const isSameLine = (a: LogRow, b: LogRow): boolean => a.time === b.time && deepEqual(a.item, b.item);

function pauseAround({ rows, received }: LogState, index: number): Paused {
  return { rows, received, start: Math.max(0, index - STEP_ROWS), end: Math.min(rows.length, index + STEP_ROWS) };
}

export function LogList({ state, look, top, startAt }: LogListProps): ReactElement {
  const box = useRef<HTMLDivElement>(null);
  const [startIndex] = useState(() => (startAt ? state.rows.findIndex((row) => isSameLine(row, startAt)) : -1));
  const [paused, setPaused] = useState(startIndex < 0 ? undefined : pauseAround(state, startIndex));
  /** A visible row and its position, which are kept when the window moves. */
  const anchor = useRef<{ readonly element: Element; readonly top: number }>(undefined);
  const lastScrollTop = useRef(0);
  const { rows, received } = state;
  const view = paused ?? { rows, received, start: Math.max(0, rows.length - STEP_ROWS), end: rows.length };

  useLayoutEffect(() => {
    const element = box.current!;
    if (!paused) element.scrollTop = element.scrollHeight;
    else if (anchor.current)
      element.scrollTop += anchor.current.element.getBoundingClientRect().top - anchor.current.top;
    anchor.current = undefined;
    lastScrollTop.current = element.scrollTop;
  }, [paused, paused ? undefined : rows]);

  useLayoutEffect(() => {
    if (startIndex < 0) return;
    const element = box.current!;
    const row = element.querySelector(`[data-row="${rows[startIndex]!.id}"]`)!;
    element.scrollTop +=
      row.getBoundingClientRect().top - element.getBoundingClientRect().top - element.clientHeight / 2;
    lastScrollTop.current = element.scrollTop;
  }, []);

  // The dock can be resized, and a hidden tab loses its scroll position.
  useEffect(() => {
    const element = box.current!;
    const observer = new ResizeObserver(() => {
      if (element.clientHeight === 0) return;
      element.scrollTop = paused ? element.scrollTop || lastScrollTop.current : element.scrollHeight;
      lastScrollTop.current = element.scrollTop;
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, [paused === undefined]);

  // Pausing on the reader's input, not on the scroll that follows it, leaves new lines no time to undo the scroll.
  const pause = (): void => {
    if (!paused && box.current!.scrollHeight > box.current!.clientHeight) setPaused(view);
  };
  const move = (start: number, end: number, kept: LogRow): void => {
    const element = box.current!.querySelector(`[data-row="${kept.id}"]`)!;
    anchor.current = { element, top: element.getBoundingClientRect().top };
    setPaused({ ...view, start, end });
  };
  const onScroll = (): void => {
    const { scrollTop, scrollHeight, clientHeight } = box.current!;
    const [below, isUp] = [scrollHeight - clientHeight - scrollTop, scrollTop < lastScrollTop.current];
    if (scrollTop === lastScrollTop.current || clientHeight === 0) return;
    lastScrollTop.current = scrollTop;
    if (isUp && scrollTop < EDGE_PIXELS && view.start > 0) {
      const start = Math.max(0, view.start - STEP_ROWS);
      move(start, Math.min(view.end, start + WINDOW_ROWS), view.rows[view.start]!);
    } else if (isUp && below > 2) pause();
    else if (!isUp && below < EDGE_PIXELS && view.end < view.rows.length) {
      const end = Math.min(view.rows.length, view.end + STEP_ROWS);
      move(Math.max(view.start, end - WINDOW_ROWS), end, view.rows[view.end - 1]!);
    } else if (!isUp && below < 2 && view.received === received) setPaused(undefined);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'ArrowUp' || event.key === 'PageUp') pause();
    if (event.key !== 'Home' && event.key !== 'End') return;
    event.preventDefault();
    setPaused(event.key === 'End' ? undefined : { ...view, start: 0, end: Math.min(view.rows.length, WINDOW_ROWS) });
    box.current!.scrollTop = lastScrollTop.current = event.key === 'End' ? box.current!.scrollHeight : 0;
  };
  const resume = (): void => {
    setPaused(undefined);
    box.current!.focus();
  };

  return (
    <div className="log-list">
      <div
        ref={box}
        className="log-scroll"
        role="log"
        aria-label="Log lines"
        aria-live="off"
        tabIndex={0}
        onScroll={onScroll}
        onKeyDown={onKeyDown}
        onPointerDown={pause}
        onWheel={({ deltaY }) => deltaY < 0 && pause()}
      >
        {view.start === 0 && top}
        {view.rows.slice(view.start, view.end).map((row) => (
          <LogRowView key={row.id} row={row} {...look} />
        ))}
      </div>
      {paused && (
        <Button className="log-resume" size="small" variant="primary" icon="arrow-down" onClick={resume}>
          Follow{received > paused.received && ` (${plural(received - paused.received, 'new line')})`}
        </Button>
      )}
    </div>
  );
}
