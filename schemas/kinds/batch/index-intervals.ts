/** Parses the index lists of an Indexed Job, such as `1,3-5,7`. */
import { parseInteger } from '../../go/numbers.js';

interface Interval {
  readonly first: number;
  readonly last: number;
}

/** Returns the index, or Kubernetes' error message. */
function indexOf(text: string, completions: number): number | string {
  const index = parseInteger(text);
  if (index === undefined) return `cannot convert string to integer for index: ${JSON.stringify(text)}`;
  return index >= completions ? `too large index: ${JSON.stringify(text)}` : Number(index);
}

function intervalOf(text: string, completions: number): Interval | string {
  const parts = text.split('-');
  if (parts.length > 2) {
    return `the fragment ${JSON.stringify(text)} violates the requirement that an index interval can have at most two parts separated by '-'`;
  }
  const first = indexOf(parts[0]!, completions);
  if (typeof first === 'string' || parts.length === 1)
    return typeof first === 'string' ? first : { first, last: first };
  const last = indexOf(parts[1]!, completions);
  if (typeof last === 'string') return last;
  return first >= last ? `non-increasing order, previous: ${first}, current: ${last}` : { first, last };
}

const parseIntervals = (text: string, completions: number) =>
  text === '' ? [] : text.split(',').map((part) => intervalOf(part, completions));

/** Returns the number of indexes in the list, or Kubernetes' error message. */
export function countIndexes(text: string, completions: number): number | string {
  let count = 0;
  let previous = Number.NEGATIVE_INFINITY;
  for (const interval of parseIntervals(text, completions)) {
    if (typeof interval === 'string') return interval;
    const { first, last } = interval;
    if (previous >= first) return `non-increasing order, previous: ${previous}, current: ${first}`;
    count += last - first + 1;
    previous = last;
  }
  return count;
}

/** Returns the first index that is in both lists, if any. Malformed intervals are skipped. */
export function sharedIndex(a: string, b: string, completions: number): number | undefined {
  const readable = (text: string) =>
    parseIntervals(text, completions).filter((interval) => typeof interval !== 'string') as Interval[];
  const [ours, theirs] = [readable(a), readable(b)];
  for (let i = 0, k = 0; i < ours.length && k < theirs.length;) {
    const [first, other] = [ours[i]!, theirs[k]!];
    if (first.first <= other.last && other.first <= first.last) return Math.max(first.first, other.first);
    if (first.first <= other.first) i++;
    else k++;
  }
  return undefined;
}
