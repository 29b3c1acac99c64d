/** The code points that one position in a pattern matches. */
export interface CharacterSet {
  has(code: number): boolean;
}

/** Inclusive ranges of code points. */
export type Ranges = readonly (readonly [first: number, last: number])[];

const LAST = 0x10ffff;

/** Sorted, merged ranges, so that a class of thousands of characters is searched in about a dozen steps. */
class RangeSet implements CharacterSet {
  readonly ranges: Ranges;

  constructor(ranges: Ranges) {
    const merged: [number, number][] = [];
    for (const [first, last] of ranges.toSorted((a, b) => a[0] - b[0])) {
      const before = merged.at(-1);
      if (before && first <= before[1] + 1) before[1] = Math.max(before[1], last);
      else merged.push([first, last]);
    }
    this.ranges = merged;
  }

  has(code: number): boolean {
    let [low, high] = [0, this.ranges.length - 1];
    while (low <= high) {
      const middle = (low + high) >> 1;
      const [first, last] = this.ranges[middle]!;
      if (code < first) high = middle - 1;
      else if (code > last) low = middle + 1;
      else return true;
    }
    return false;
  }

  get complement(): RangeSet {
    const ends = [-1, ...this.ranges.map(([, last]) => last)];
    const starts = [...this.ranges.map(([first]) => first), LAST + 1];
    const gaps = starts.map((start, i) => [ends[i]! + 1, start - 1] as const);
    return new RangeSet(gaps.filter(([first, last]) => first <= last));
  }
}

export const rangeSet = (ranges: Ranges): CharacterSet => new RangeSet(ranges);

export function union(sets: readonly CharacterSet[]): CharacterSet {
  const ranges = new RangeSet(sets.flatMap((set) => (set instanceof RangeSet ? set.ranges : [])));
  const others = [...new Set(sets.filter((set) => !(set instanceof RangeSet)))];
  return others.length === 0 ? ranges : { has: (code) => ranges.has(code) || others.some((set) => set.has(code)) };
}

export function negated(set: CharacterSet): CharacterSet {
  return set instanceof RangeSet ? set.complement : { has: (code) => !set.has(code) };
}
