/** Picks one of several backends at random by weight. It takes one map lookup, so other rules are not slowed down. */

/** Each backend gets the numbers from the previous backend's bound up to its own. */
export type Split = readonly { readonly backend: string; readonly upTo: number }[];

/** An HAProxy expression for a random four-digit number. */
export const DICE = 'rand(9000),add(1000)';
const [FIRST, END] = [1_000, 10_000];

export function splitOf(backends: readonly string[], weights: readonly number[]): Split {
  const sum = weights.reduce((total, weight) => total + weight, 0);
  let below = 0;
  return backends.map((backend, index) => {
    below += weights[index]!;
    return { backend, upTo: FIRST + Math.round((below / sum) * (END - FIRST)) };
  });
}

/** Returns the digit prefixes that cover each backend's numbers. */
export function drawnBy(split: Split): [string, string][] {
  let from = FIRST;
  return split.flatMap(({ backend, upTo }) => {
    const digits = firstDigits(from, upTo);
    from = upTo;
    return digits.map((digit): [string, string] => [digit, backend]);
  });
}

/** For example, the range from 1000 to 2340 is covered by `1`, `20`, `21`, `22`, `230`, `231` and so on. */
function firstDigits(from: number, to: number): string[] {
  const found: string[] = [];
  for (let at = from, size = FIRST; at < to; at += size) {
    size = FIRST;
    while (at % size !== 0 || at + size > to) size /= 10;
    found.push(String(at / size));
  }
  return found;
}

/**
 * For TCP connections, which are fewer than requests. The last matching rule wins, so the largest bound comes first.
 */
export const drawLines = (matches: string, split: Split): string[] => [
  `tcp-request content set-var(txn.dice) ${DICE} if ${matches}`,
  ...split
    .toReversed()
    .map(
      ({ backend, upTo }) =>
        `tcp-request content set-var(txn.backend) str(${backend}) if ${matches} { var(txn.dice) -m int lt ${upTo} }`,
    ),
];
