export interface DiffLine {
  readonly kind: 'same' | 'added' | 'removed';
  readonly text: string;
}

/** Bounds time and memory. A larger change is shown as one removed and one added block. */
const TABLE_CELLS_MAX = 4_000_000;

const linesOf = (text: string): string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
const mark = (kind: DiffLine['kind'], lines: readonly string[]): DiffLine[] => lines.map((text) => ({ kind, text }));

/** Compares two texts line by line. */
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

/** Aligns the lines on their longest common subsequence. */
function align(left: readonly string[], right: readonly string[]): DiffLine[] {
  const width = right.length + 1;
  if ((left.length + 1) * width > TABLE_CELLS_MAX) return [...mark('removed', left), ...mark('added', right)];
  const table = new Uint16Array((left.length + 1) * width);
  const common = (i: number, j: number): number => table[i * width + j]!;
  for (let i = left.length - 1; i >= 0; i--)
    for (let j = right.length - 1; j >= 0; j--)
      table[i * width + j] =
        left[i] === right[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
  const lines: DiffLine[] = [];
  let [i, j] = [0, 0];
  while (i < left.length && j < right.length) {
    if (left[i] === right[j]) {
      lines.push({ kind: 'same', text: left[i++]! });
      j++;
    } else if (common(i + 1, j) >= common(i, j + 1)) lines.push({ kind: 'removed', text: left[i++]! });
    else lines.push({ kind: 'added', text: right[j++]! });
  }
  return [...lines, ...mark('removed', left.slice(i)), ...mark('added', right.slice(j))];
}
