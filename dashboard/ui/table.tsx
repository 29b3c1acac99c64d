import type { ReactElement, ReactNode } from 'react';
import { Text } from './text.js';

export interface Column<Row> {
  /** Empty for a column of buttons. */
  readonly header: string;
  /** A string is shown as `Text`. */
  readonly cell: (row: Row) => ReactNode;
  readonly align?: 'left' | 'right';
  /** Hidden on a phone. */
  readonly wide?: boolean;
  readonly width?: number | string;
}

interface TableProps<Row> {
  readonly label: string;
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly rowKey: (row: Row, index: number) => string | number;
  readonly selected?: (row: Row) => boolean;
  /** Shown instead of a table without rows. */
  readonly empty?: ReactNode;
}

/** A table of up to a few hundred rows. Put it in a `<Card flush>`. */
export function Table<Row>({ label, columns, rows, rowKey, selected, empty }: TableProps<Row>): ReactElement {
  if (rows.length === 0 && empty) return <>{empty}</>;
  return (
    <div className="table-scroll" role="group" aria-label={label} tabIndex={0}>
      <table className="table" aria-label={label}>
        <thead>
          <tr>
            {columns.map(({ header, align, wide, width }, index) => (
              <th
                key={index}
                scope="col"
                data-align={align}
                className={wide ? 'wide-only' : undefined}
                style={{ width }}
              >
                {header || <span className="sr-only">Actions</span>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, at) => (
            <tr key={rowKey(row, at)} data-selected={selected?.(row)}>
              {columns.map(({ cell, align, wide }, index) => {
                const content = cell(row);
                return (
                  <td key={index} data-align={align} className={wide ? 'wide-only' : undefined}>
                    {typeof content === 'string' ? <Text>{content}</Text> : content}
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
