/** A table of any length that renders only the visible rows. Its owner loads the rows that `onRange` asks for. */
import './virtual-table.css';
import { type KeyboardEvent, type ReactElement, type ReactNode, useEffect, useId } from 'react';
import { Icon } from './icon.js';
import { Text } from './text.js';
import { type Cursor, ROW_PX, useVisibleRange } from './virtual-rows.js';

export interface VirtualColumn<T> {
  readonly id: string;
  readonly header: string;
  readonly description?: string;
  /** The least width. Spare room goes mostly to the widest columns. */
  readonly widthPx: number;
  readonly align?: 'right';
  readonly isUnsortable?: boolean;
  readonly cell: (row: T) => ReactNode;
}

export interface TableSort {
  readonly id: string;
  readonly isDescending: boolean;
}

export interface TableSelection<T> {
  readonly size: number;
  readonly has: (row: T) => boolean;
  readonly isSelectable: (row: T) => boolean;
  /** With `isRange`, it also covers the rows up to the one that was toggled before. */
  readonly toggle: (index: number, isRange: boolean) => void;
  /** Selects the loaded rows. */
  readonly selectAll: () => void;
  readonly clear: () => void;
}

interface Props<T> {
  readonly label: string;
  readonly columns: readonly VirtualColumn<T>[];
  readonly total: number;
  /** The loaded rows, and the index of the first. */
  readonly rows: readonly T[];
  readonly offset: number;
  readonly onRange: (first: number, last: number) => void;
  readonly cursor: Cursor;
  readonly onOpen: (row: T) => void;
  readonly sort?: TableSort;
  readonly onSort?: (sort: TableSort) => void;
  readonly selection?: TableSelection<T>;
  /** Called when a mouse starts or stops pointing at the rows. */
  readonly onPoint?: (isPointing: boolean) => void;
  readonly isBusy?: boolean;
}

/** `isGone` dims a row that is only kept so that the others do not move. */
type KeyedRow = { readonly key: string; readonly isGone?: boolean };

const CHECKBOX_PX = 36;
const OVERSCAN_ROWS = 6;

export function VirtualTable<T extends KeyedRow>(props: Props<T>): ReactElement {
  const { label, columns, total, rows, offset, onRange, cursor, onOpen, selection, onPoint, isBusy } = props;
  const id = useId();
  const { first, count, onScroll } = useVisibleRange(cursor.element);
  useEffect(() => onRange(first, first + count), [onRange, first, count]);
  const start = Math.max(0, Math.min(first, total - count) - OVERSCAN_ROWS);
  const end = Math.min(total, first + count + OVERSCAN_ROWS);
  const widths = columns.map(({ widthPx }) => `minmax(${widthPx}px, ${widthPx ** 2 / 100}fr)`);
  const layout = {
    gridTemplateColumns: [...(selection ? [`${CHECKBOX_PX}px`] : []), ...widths].join(' '),
    minWidth: columns.reduce((sum, { widthPx }) => sum + widthPx, selection ? CHECKBOX_PX : 0),
  };

  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.target !== event.currentTarget || event.ctrlKey || event.metaKey || event.altKey) return;
    const { index } = cursor;
    const page = Math.max(1, count - 2);
    const steps = { ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, Home: -total, End: total };
    const row = rows[index - offset];
    if (event.key in steps) cursor.moveTo(index + steps[event.key as keyof typeof steps]);
    else if (event.key === ' ' && selection) selection.toggle(index, event.shiftKey);
    else if (event.key === 'Enter' && row) onOpen(row);
    else return;
    event.preventDefault();
  };
  const renderRow = (index: number): ReactElement => {
    const row = rows[index - offset];
    const isSelected = row !== undefined && selection?.has(row);
    const open = (): void => {
      cursor.moveTo(index);
      if (row && getSelection()?.isCollapsed !== false) onOpen(row);
    };
    return (
      <div
        key={row?.key ?? `#/#/${index}`}
        id={`${id}-${index}`}
        role="row"
        className="virtual-row"
        aria-rowindex={index + 2}
        aria-selected={isSelected}
        data-cursor={index === cursor.index || undefined}
        data-gone={row?.isGone}
        style={layout}
        onClick={open}
      >
        {selection && (
          <div
            role="gridcell"
            className="virtual-check"
            onClick={(event) => {
              event.stopPropagation();
              cursor.moveTo(index);
              selection.toggle(index, event.shiftKey);
            }}
          >
            {row && (
              <input
                type="checkbox"
                tabIndex={-1}
                aria-label={`Select ${row.key}`}
                checked={isSelected}
                disabled={!selection.isSelectable(row)}
                readOnly
              />
            )}
          </div>
        )}
        {columns.map(({ id: column, align, cell }) => (
          <div key={column} role="gridcell" className="truncate" data-align={align}>
            {row ? cell(row) : <span className="virtual-placeholder" />}
          </div>
        ))}
      </div>
    );
  };

  return (
    <div
      ref={cursor.element}
      role="grid"
      className="virtual-table"
      tabIndex={0}
      aria-label={label}
      aria-rowcount={total + 1}
      aria-multiselectable={selection && true}
      aria-busy={isBusy}
      aria-activedescendant={cursor.index >= start && cursor.index < end ? `${id}-${cursor.index}` : undefined}
      onScroll={onScroll}
      onKeyDown={onKeyDown}
    >
      <div role="rowgroup" className="virtual-head" style={{ minWidth: layout.minWidth }}>
        <div role="row" className="virtual-row" aria-rowindex={1} style={layout}>
          {selection && <SelectAll selection={selection} rows={rows} />}
          {columns.map((column) => (
            <Header key={column.id} column={column} sort={props.sort} onSort={props.onSort} />
          ))}
        </div>
      </div>
      <div
        role="rowgroup"
        className="virtual-body"
        style={{ height: total * ROW_PX, paddingTop: start * ROW_PX, minWidth: layout.minWidth }}
        onPointerMove={({ pointerType }) => onPoint?.(pointerType === 'mouse')}
        onPointerLeave={() => onPoint?.(false)}
      >
        {Array.from({ length: end - start }, (_, i) => renderRow(start + i))}
      </div>
    </div>
  );
}

function SelectAll<T>({ selection, rows }: { selection: TableSelection<T>; rows: readonly T[] }): ReactElement {
  const isAny = selection.size > 0;
  const count = rows.filter(selection.isSelectable).length;
  return (
    <div role="columnheader" className="virtual-check">
      <span className="sr-only">Selection</span>
      <input
        type="checkbox"
        aria-label={isAny ? 'Clear the selection' : `Select ${count} rows`}
        disabled={!isAny && count === 0}
        checked={false}
        ref={(input) => void (input && (input.indeterminate = isAny))}
        onChange={() => (isAny ? selection.clear() : selection.selectAll())}
      />
    </div>
  );
}

function Header<T>({
  column,
  sort,
  onSort,
}: { column: VirtualColumn<T> } & Pick<Props<T>, 'sort' | 'onSort'>): ReactElement {
  const { id, header, description, align } = column;
  const order = sort?.id === id ? (sort.isDescending ? 'descending' : 'ascending') : undefined;
  return (
    <div role="columnheader" aria-sort={order} data-align={align} title={description}>
      {onSort && !column.isUnsortable ? (
        <button type="button" onClick={() => onSort({ id, isDescending: order === 'ascending' })}>
          <span className="truncate">
            <Text>{header}</Text>
          </span>
          <Icon name={order === 'descending' ? 'arrow-down' : 'arrow-up'} size={12} />
        </button>
      ) : (
        <Text>{header}</Text>
      )}
    </div>
  );
}
