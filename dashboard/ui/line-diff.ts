import { type ArrayChange, diffArrays } from 'diff';

export interface DiffLine {
  readonly kind: 'same' | 'added' | 'removed';
  readonly text: string;
}

/** Bounds the time. A change of more lines is shown as one removed and one added block. */
const CHANGED_LINES_MAX = 2_000;

const linesOf = (text: string): string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
const mark = (kind: DiffLine['kind'], lines: readonly string[]): DiffLine[] => lines.map((text) => ({ kind, text }));

/** Compares two texts line by line. Their common start and end stay unmarked, however large the change is. */
export function diffLines(before: string, after: string): DiffLine[] {
  const [left, right] = [linesOf(before), linesOf(after)];
  const shorter = Math.min(left.length, right.length);
  let head = 0;
  while (head < shorter && left[head] === right[head]) head++;
  let tail = 0;
  while (tail < shorter - head && left.at(-1 - tail) === right.at(-1 - tail)) tail++;
  const middle = align(left.slice(head, left.length - tail), right.slice(head, right.length - tail));
  return [...mark('same', left.slice(0, head)), ...middle, ...mark('same', left.slice(left.length - tail))];
}

function align(left: string[], right: string[]): DiffLine[] {
  const changes = diffArrays(left, right, { maxEditLength: CHANGED_LINES_MAX });
  if (!changes) return [...mark('removed', left), ...mark('added', right)];
  return changes.flatMap((change) => mark(kindOf(change), change.value));
}

function kindOf({ added, removed }: ArrayChange<string>): DiffLine['kind'] {
  if (added) return 'added';
  return removed ? 'removed' : 'same';
}
