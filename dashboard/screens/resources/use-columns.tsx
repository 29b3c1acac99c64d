/** Turns the server's columns into those of the table, and adds Status and Namespace. */
import { type ReactElement, useRef } from 'react';
import type { Health } from '../../../schemas/windows/row-health.js';
import {
  type AgeCell,
  SORT_BY_HEALTH,
  SORT_BY_NAMESPACE,
  type Window,
  type WindowCell,
  type WindowRow,
} from '../../../schemas/windows/window.js';
import { cellText } from '../../data/use-window.js';
import { useNow } from '../../ui/age.js';
import { Status, type Tone } from '../../ui/status.js';
import { Text, visibleText } from '../../ui/text.js';
import type { VirtualColumn } from '../../ui/virtual-table.js';

type Draft = Omit<VirtualColumn<WindowRow>, 'widthPx'> & { readonly text: (row: WindowRow) => string };

const CHARACTER_PX = 7.4;
/** The padding, and room for a status icon or the sort arrow. */
const EXTRA_PX = 36;
const STATUS_GAP_PX = 12;
const WIDTH_PX_MAX = 340;
const EMPTY = new Set(['', '<none>', '<unset>']);

export const toneOf = (health: Health): Tone => (health === 'progressing' ? 'progress' : health);

function AgeText({ cell }: { cell: AgeCell }): ReactElement {
  useNow();
  return <span title={new Date(cell.sinceMs).toLocaleString()}>{cellText(cell)}</span>;
}

function CellText({ cell, className }: { cell: WindowCell | undefined; className?: string }): ReactElement {
  if (typeof cell === 'object' && cell !== null) return <AgeText cell={cell} />;
  const text = cellText(cell);
  if (EMPTY.has(text)) return <span className="muted">–</span>;
  return (
    <span className={className} title={text.length > 24 ? visibleText(text) : undefined}>
      <Text>{text}</Text>
    </span>
  );
}

const STATUS: Draft = {
  id: SORT_BY_HEALTH,
  header: 'Status',
  text: ({ status }) => status,
  cell: ({ status, health }) =>
    status ? (
      <Status tone={toneOf(health)}>
        <Text>{status}</Text>
      </Status>
    ) : (
      <CellText cell="" />
    ),
};

const NAMESPACE: Draft = {
  id: SORT_BY_NAMESPACE,
  header: 'Namespace',
  text: ({ namespace = '' }) => namespace,
  cell: ({ namespace }) => <CellText cell={namespace} />,
};

/** Widths only grow, so that columns do not jump while scrolling. */
export function useColumns(window: Window, isWide: boolean, hasNamespace: boolean): VirtualColumn<WindowRow>[] {
  const lengths = useRef(new Map<string, number>()).current;
  const hasStatus = lengths.has(STATUS.id) || window.rows.some(({ status }) => status !== '');
  // An Event's status is its Type.
  const replaced = window.columns[0]?.name === 'Last Seen' ? 'type' : 'status';
  const printed = window.columns.flatMap(({ name, type, format, description, priority }, index): Draft[] => {
    if ((priority > 0 && !isWide) || (hasStatus && name.toLowerCase() === replaced)) return [];
    const className = format === 'name' ? 'resources-name' : undefined;
    return [
      {
        id: name,
        header: name,
        description,
        align: type === 'integer' || type === 'number' ? 'right' : undefined,
        text: ({ cells }) => cellText(cells[index]),
        cell: ({ cells }) => <CellText cell={cells[index]} className={className} />,
      },
    ];
  });
  // A column with the same ID as an earlier one is dropped, as the server sorts by the first.
  const own = [...(hasStatus ? [STATUS] : []), ...(hasNamespace ? [NAMESPACE] : [])].filter(
    ({ id }) => !printed.some((column) => column.id === id),
  );
  const drafts = printed
    .toSpliced(1, 0, ...own)
    .filter(({ id }, i, all) => all.findIndex((other) => other.id === id) === i);
  return drafts.map(({ text, ...column }) => {
    const length = Math.max(
      lengths.get(column.id) ?? 6,
      column.header.length,
      ...window.rows.map((row) => text(row).length),
    );
    lengths.set(column.id, length);
    const extraPx = EXTRA_PX + (column.id === STATUS.id ? STATUS_GAP_PX : 0);
    return {
      ...column,
      widthPx: Math.round(Math.min(length * CHARACTER_PX + extraPx, WIDTH_PX_MAX, innerWidth * 0.5)),
    };
  });
}
