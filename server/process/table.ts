/** Formats server-side Tables as aligned text. */
import { printableLine } from '../../schemas/text/printable.js';

export interface Table {
  readonly metadata?: { readonly resourceVersion?: string };
  readonly columnDefinitions?: readonly { readonly name: string; readonly priority: number }[] | null;
  readonly rows: readonly {
    readonly cells: readonly unknown[];
    readonly object?: { readonly metadata?: { readonly name?: string; readonly namespace?: string } } | null;
  }[];
}

export interface TableView {
  readonly wide: boolean;
  /** Adds the namespace as the first column. */
  readonly namespaces: boolean;
  /** A prefix for each name, such as `pod/`. */
  readonly prefix?: string;
}

const gap = '   ';
/** A longer cell does not widen its column, because every other row would be padded to its length. */
const WIDTH_MAX = 500;
export const tableType = 'application/json;as=Table;v=v1;g=meta.k8s.io';

/** Prints successive tables with the same columns, as for a watch. The header is printed once, and widths only grow. */
export class TablePrinter {
  #columns: readonly { readonly name: string; readonly index: number }[] | undefined;
  #widths: number[] = [];

  constructor(private readonly view: TableView) {}

  lines(table: Table): string[] {
    const isFirst = this.#columns === undefined;
    this.#columns ??= (table.columnDefinitions ?? [])
      .map(({ name, priority }, index) => ({ name, priority, index }))
      .filter(({ priority }) => this.view.wide || priority === 0);
    const head = [
      ...(this.view.namespaces ? ['NAMESPACE'] : []),
      ...this.#columns.map(({ name }) => name.toUpperCase()),
    ];
    const rows = [...(isFirst ? [head] : []), ...table.rows.map((row) => this.#cells(row))];
    return alignRows(rows, this.#widths);
  }

  #cells({ cells, object }: Table['rows'][number]): string[] {
    const { name, namespace } = object?.metadata ?? {};
    const shown = this.#columns!.map(({ index }) => cellText(cells[index]));
    if (this.view.prefix && name !== undefined) shown[0] = this.view.prefix + name;
    return [...(this.view.namespaces ? [namespace ?? ''] : []), ...shown];
  }
}

/** Aligns rows of cells into columns. Each row is one printable line. */
export const columnsOf = (rows: readonly (readonly string[])[]): string[] => alignRows(rows, []);

/** Increases `widths` as necessary. */
function alignRows(rows: readonly (readonly string[])[], widths: number[]): string[] {
  const shown = rows.map((row) => row.map(printableLine));
  for (const row of shown)
    for (const [i, { length }] of row.entries()) if (length <= WIDTH_MAX) widths[i] = Math.max(widths[i] ?? 0, length);
  return shown.map((row) => alignRow(row, widths));
}

function alignRow(row: readonly string[], widths: readonly number[]): string {
  return row
    .map((cell, i) => (i === row.length - 1 ? cell : cell.padEnd(widths[i] ?? 0)))
    .join(gap)
    .trimEnd();
}

function cellText(cell: unknown): string {
  if (cell === null || cell === undefined) return '<none>';
  return String(cell as string | number).split('\n')[0]!;
}
