/** An immutable set of Job indexes, stored as intervals. A status lists up to 100,000 of them, as in `0-99,101`. */
interface Interval {
  readonly first: number;
  readonly last: number;
}

export class IndexSet {
  private constructor(private readonly intervals: readonly Interval[]) {}

  /** Parses the format of statuses and policies. Drops malformed parts and indexes at or above `end`. */
  static parse(text: string | undefined, end: number): IndexSet {
    const intervals = (text ?? '').split(',').flatMap((part) => {
      const [first = Number.NaN, last = first] = part === '' ? [] : part.split('-').map(Number);
      return first < end && last >= first ? { first, last: Math.min(last, end - 1) } : [];
    });
    return new IndexSet(mergeIntervals(intervals));
  }

  get size(): number {
    return this.intervals.reduce((count, { first, last }) => count + last - first + 1, 0);
  }

  has(index: number): boolean {
    let [low, high] = [0, this.intervals.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.intervals[middle]!.last < index) low = middle + 1;
      else high = middle;
    }
    return (this.intervals[low]?.first ?? Number.POSITIVE_INFINITY) <= index;
  }

  with(indexes: Iterable<number>): IndexSet {
    const more = Array.from(indexes, (index) => ({ first: index, last: index }));
    return more.length === 0 ? this : new IndexSet(mergeIntervals([...this.intervals, ...more]));
  }

  and(other: IndexSet): IndexSet {
    return new IndexSet(mergeIntervals([...this.intervals, ...other.intervals]));
  }

  /** Returns the size of the intersection with `other`. */
  intersectionSize(other: IndexSet): number {
    let count = 0;
    for (let i = 0, k = 0; i < this.intervals.length && k < other.intervals.length;) {
      const [own, two] = [this.intervals[i]!, other.intervals[k]!];
      count += Math.max(0, Math.min(own.last, two.last) - Math.max(own.first, two.first) + 1);
      if (own.last < two.last) i++;
      else k++;
    }
    return count;
  }

  /** Returns the lowest indexes below `end` that are not in the set, at most `countMax`. */
  missing(end: number, countMax: number): number[] {
    const found: number[] = [];
    let next = 0;
    for (const { first, last } of [...this.intervals, { first: end, last: end }]) {
      while (next < Math.min(first, end) && found.length < countMax) found.push(next++);
      next = Math.max(next, last + 1);
    }
    return found;
  }

  /** Formats the set as Kubernetes does: two consecutive indexes are listed, three or more become a range. */
  get text(): string {
    return this.intervals
      .map(({ first, last }) => (first === last ? `${first}` : `${first}${last === first + 1 ? ',' : '-'}${last}`))
      .join(',');
  }
}

/** Sorts the intervals and merges those that overlap or are adjacent. */
function mergeIntervals(intervals: readonly Interval[]): readonly Interval[] {
  const result: Interval[] = [];
  for (const next of intervals.toSorted((a, b) => a.first - b.first)) {
    const previous = result.at(-1);
    if (!previous || next.first > previous.last + 1) result.push(next);
    else if (next.last > previous.last) result[result.length - 1] = { first: previous.first, last: next.last };
  }
  return result;
}
