/** Spelling suggestions. */

/** Returns the word with the smallest edit distance, or undefined if more than a third of the letters would change. */
export function nearestWord(given: string, words: readonly string[]): string | undefined {
  const ranked = words.map((word) => ({ word, changes: editDistance(given, word) }));
  const [best] = ranked.toSorted((a, b) => a.changes - b.changes);
  return best && best.changes <= Math.max(1, Math.floor(given.length / 3)) ? best.word : undefined;
}

/** The number of insertions, deletions, substitutions and adjacent swaps that turn `from` into `to`. */
export function editDistance(from: string, to: string): number {
  let [before, last] = [[] as number[], Array.from({ length: to.length + 1 }, (_, i) => i)];
  for (let i = 1; i <= from.length; i++) {
    const row = [i];
    for (let j = 1; j <= to.length; j++) {
      const replaced = last[j - 1]! + (from[i - 1] === to[j - 1] ? 0 : 1);
      const isSwap = i > 1 && j > 1 && from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1];
      row[j] = Math.min(last[j]! + 1, row[j - 1]! + 1, replaced, isSwap ? before[j - 2]! + 1 : Infinity);
    }
    [before, last] = [last, row];
  }
  return last[to.length]!;
}
