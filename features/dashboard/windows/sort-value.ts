/** Orders rows by what their cells mean: `9` before `10`, `512Mi` before `1Gi`, and the youngest age first. Pure. */
import { BadRequestError } from '../../../schemas/errors.js';
import type { Column } from '../../../schemas/kinds/kind.js';
import { isQuantity, milliOf } from '../../../schemas/meta/quantity.js';
import { HEALTHS } from '../../../schemas/windows/row-health.js';
import { SORT_BY_HEALTH, SORT_BY_NAMESPACE, type WindowCell } from '../../../schemas/windows/window.js';
import type { Row } from './row.js';

/** Null for an empty cell. */
export type SortValue = number | string | null;

const EMPTY = new Set(['', '<none>', '<unknown>', '<unset>']);
const RATIO = /^(\d+)\/(\d+)$/;
const IPV4 = /^(\d+)\.(\d+)\.(\d+)\.(\d+)$/;
const DURATION_PART = /(?<!\d)(\d+)([ydhms])/g;
const UNIT_SECONDS: Readonly<Record<string, number>> = { y: 31_536_000, d: 86_400, h: 3_600, m: 60, s: 1 };

function parseText(text: string, isDuration: boolean): SortValue {
  if (!/^\d/.test(text)) return EMPTY.has(text) ? null : text;
  if (/^\d+$/.test(text)) return Number(text);
  const ratio = RATIO.exec(text);
  // The least complete first. Nothing is missing from 0/0.
  if (ratio) return ratio[2] === '0' ? 1 : Number(ratio[1]) / Number(ratio[2]);
  const address = IPV4.exec(text);
  if (address) return ((+address[1]! * 256 + +address[2]!) * 256 + +address[3]!) * 256 + +address[4]!;
  if (isDuration)
    return [...text.matchAll(DURATION_PART)].reduce((sum, [, count, unit]) => sum + +count! * UNIT_SECONDS[unit!]!, 0);
  return isQuantity(text) ? milliOf(text) / 1_000 : text;
}

function valueOfCell(cell: WindowCell | undefined, isDuration: boolean): SortValue {
  if (typeof cell === 'string') return parseText(cell, isDuration);
  if (cell === null || cell === undefined) return null;
  if (typeof cell !== 'object') return Number(cell);
  return cell.before ? Number.parseInt(cell.before, 10) : -cell.sinceMs;
}

const rankOf = (value: SortValue): number => (typeof value === 'number' ? 0 : value === null ? 2 : 1);

/** Numbers, then texts by code unit, then empty cells. */
export function compareValues(a: SortValue, b: SortValue): number {
  if (a === b) return 0;
  if (typeof a !== typeof b) return rankOf(a) - rankOf(b);
  return a! < b! ? -1 : 1;
}

/** Returns undefined for the default order, which is by key. Throws BadRequestError for an unknown column. */
export function sortValueFor(columns: readonly Column[], sortBy: string): ((row: Row) => SortValue) | undefined {
  const index = columns.findIndex(({ name }) => name === sortBy);
  const column = columns[index];
  if (column?.format === 'name') return ({ cells }) => cells[index] as string;
  const isDuration = /duration$/i.test(sortBy);
  if (column) return cellValue(index, isDuration);
  if (sortBy === '' || sortBy === SORT_BY_NAMESPACE) return undefined;
  if (sortBy === SORT_BY_HEALTH) return healthValue();
  const known = [...columns.map(({ name }) => name), SORT_BY_NAMESPACE, SORT_BY_HEALTH];
  throw new BadRequestError(`cannot sort by ${JSON.stringify(sortBy)}: use one of ${known.join(', ')}`);
}

/** This and `healthValue` reuse the previous value, because consecutive rows often have the same cell. */
function cellValue(index: number, isDuration: boolean): (row: Row) => SortValue {
  let last: WindowCell | undefined;
  let value: SortValue = null;
  return ({ cells }) => {
    if (cells[index] !== last) value = valueOfCell((last = cells[index]), isDuration);
    return value;
  };
}

function healthValue(): (row: Row) => SortValue {
  let last: Row | undefined;
  let value = '';
  return (row) => {
    if (row.status !== last?.status || row.health !== last.health) value = HEALTHS.indexOf(row.health) + row.status;
    last = row;
    return value;
  };
}
