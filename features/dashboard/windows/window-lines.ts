/** Cuts a window out of a view, and computes the differences from what its client already has. */
import type { WindowChange, WindowRow } from '../../../schemas/windows/window.js';
import type { Row } from './row.js';
import type { RowIndex } from './row-index.js';
import type { WindowOptions } from './window-options.js';

interface SentRow {
  readonly row: Row;
  readonly text: string;
}

export interface OrderedObjects {
  readonly rows: readonly { readonly key: string }[];
  readonly counts?: WindowChange['counts'];
}

export class WindowLines {
  #sent = new Map<string, SentRow>();
  #sentTotals: string | undefined;

  constructor(
    private readonly index: RowIndex,
    private readonly options: WindowOptions,
  ) {}

  /** The first change has all rows. Returns undefined if the client is up to date. */
  changeFor({ rows: all, counts }: OrderedObjects): WindowChange | undefined {
    const sent = new Map<string, SentRow>();
    const rows: WindowRow[] = [];
    for (const { key } of this.#cut(all)) {
      const entry = this.index.cache.get(key);
      // An object that was deleted a moment ago causes another change.
      if (!entry) continue;
      const [row, known] = [this.index.rowOf(entry), this.#sent.get(key)];
      let text = known?.text;
      if (row !== known?.row) {
        const { namespace, name, uid } = entry;
        const shown = { key, namespace, name, uid, status: row.status, health: row.health, cells: row.cells };
        text = JSON.stringify(shown);
        if (text !== known?.text) rows.push(shown);
      }
      sent.set(key, { row, text: text! });
    }
    const [keys, before] = [[...sent.keys()], [...this.#sent.keys()]];
    const hasMoved = keys.length !== before.length || keys.some((key, i) => key !== before[i]);
    const totals = JSON.stringify([all.length, counts]);
    const isSame = !hasMoved && rows.length === 0 && totals === this.#sentTotals;
    this.#sent = sent;
    this.#sentTotals = totals;
    return isSame ? undefined : { kind: 'WindowChange', total: all.length, counts, ...(hasMoved && { keys }), rows };
  }

  #cut(all: OrderedObjects['rows']): OrderedObjects['rows'] {
    const { offset, limit, isDescending } = this.options;
    if (!isDescending) return all.slice(offset, offset + limit);
    const end = Math.max(0, all.length - offset);
    return all.slice(Math.max(0, end - limit), end).reverse();
  }
}
