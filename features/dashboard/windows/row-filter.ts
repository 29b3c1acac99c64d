/** The text search and the counts of a window. Pure. */
import { HEALTHS } from '../../../schemas/windows/row-health.js';
import type { StatusCount } from '../../../schemas/windows/window.js';
import type { Row } from './row.js';
import { isPausePoint, type Sliced } from '../../../runtime/process/slicer.js';

/** Custom resources can have any number of statuses. */
const COUNTS_MAX = 50;

/** Each word must occur in the key, the status or a text cell, in any case. */
export function compileSearch(search: string): (row: Row) => boolean {
  const words = search.split(/\s+/).filter((word) => word !== '');
  const patterns = words.map((word) => new RegExp(word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'), 'i'));
  return ({ key, status, cells }) =>
    patterns.every(
      (pattern) =>
        pattern.test(key) ||
        pattern.test(status) ||
        cells.some((cell) => typeof cell === 'string' && pattern.test(cell)),
    );
}

/** Counts all rows, and returns those with one of the statuses, or all if there is none. */
export function* countAndFilter(
  all: readonly Row[],
  statuses: readonly string[],
): Sliced<{ rows: readonly Row[]; counts: StatusCount[] }> {
  const byStatus = new Map<string, { -readonly [Field in keyof StatusCount]: StatusCount[Field] }>();
  const rows: Row[] = [];
  for (let i = 0; i < all.length; i++) {
    const { status, health } = all[i]!;
    const counted = byStatus.get(status);
    if (counted) counted.count++;
    else byStatus.set(status, { status, health, count: 1 });
    if (statuses.includes(status)) rows.push(all[i]!);
    if (isPausePoint(i)) yield;
  }
  const counts = HEALTHS.flatMap((wanted) =>
    [...byStatus.values()]
      .filter(({ health }) => health === wanted)
      .slice(0, COUNTS_MAX)
      .sort((a, b) => (a.status < b.status ? -1 : 1)),
  );
  return { rows: statuses.length > 0 ? rows : all, counts: counts.slice(0, COUNTS_MAX) };
}
