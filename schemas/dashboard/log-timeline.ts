/** Merges the results of log searches by time, and keeps only the newest. */
import type { FoundGap, FoundLine } from '../logs/log-search.js';

export interface LogRow {
  /** Unique in its timeline. */
  readonly id: number;
  readonly time: string;
  readonly item: FoundLine | FoundGap;
  /** The container's earlier lines were from an earlier run. */
  readonly isRestart: boolean;
}

/** These bound a tab's memory for one log to a few tens of megabytes. */
export const timelineLimits = { rows: 20_000, characters: 8 * 1024 ** 2, containers: 2_000 } as const;

const sizeOf = ({ item }: LogRow): number => (item.kind === 'Line' ? item.text.length : 0);
const byTime = (a: LogRow, b: LogRow): number => (a.time < b.time ? -1 : a.time > b.time ? 1 : 0);

export class LogTimeline {
  /** Oldest first. The array is replaced, never changed. */
  rows: readonly LogRow[] = [];
  /** The number of rows that were ever added. */
  added = 0;
  /** The newest item of each container that has appeared, by pod UID and container name. */
  readonly containers = new Map<string, FoundLine | FoundGap>();
  #characters = 0;

  add(items: readonly (FoundLine | FoundGap)[]): void {
    const batch = items.map((item) => this.#toRow(item)).sort(byTime);
    if (batch.length === 0) return;
    const overlap = this.rows.findLastIndex(({ time }) => time <= batch[0]!.time) + 1;
    const rows = this.rows.slice(0, overlap).concat(this.rows.slice(overlap).concat(batch).sort(byTime));
    let dropped = 0;
    while (rows.length - dropped > timelineLimits.rows || this.#characters > timelineLimits.characters)
      this.#characters -= sizeOf(rows[dropped++]!);
    this.rows = dropped > 0 ? rows.slice(dropped) : rows;
  }

  /** Returns a test for items that have not been added yet, for a search that repeats the end of an earlier one. */
  compileIsNew(): (item: FoundLine | FoundGap) => boolean {
    const known = new Map(this.containers);
    return (item) => {
      const newest = known.get(containerKeyOf(item));
      return !newest || timeOf(item) > timeOf(newest);
    };
  }

  #toRow(item: FoundLine | FoundGap): LogRow {
    const key = containerKeyOf(item);
    const before = this.containers.get(key);
    if (!before && this.containers.size === timelineLimits.containers)
      this.containers.delete(this.containers.keys().next().value!);
    if (!before || timeOf(item) >= timeOf(before)) this.containers.set(key, item);
    const row = {
      id: this.added++,
      time: timeOf(item),
      item,
      isRestart: item.attempt > (before?.attempt ?? item.attempt),
    };
    this.#characters += sizeOf(row);
    return row;
  }
}

const containerKeyOf = ({ podUid, container }: FoundLine | FoundGap): string => `${podUid}/${container}`;
const timeOf = (item: FoundLine | FoundGap): string => (item.kind === 'Line' ? item.time : item.until);
