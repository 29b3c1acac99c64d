/** Draws one of several backends by weight: by one look into a map, so that it costs nobody else anything. Pure. */

/** Each backend has the numbers below its bound that the ones before it have left. */
export type Split = readonly { readonly backend: string; readonly upTo: number }[];

/** All numbers of four digits, in HAProxy's words. */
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

/** The first digits of the numbers that each backend has. */
export function drawnBy(split: Split): [string, string][] {
  let from = FIRST;
  return split.flatMap(({ backend, upTo }) => {
    const digits = firstDigits(from, upTo);
    from = upTo;
    return digits.map((one): [string, string] => [one, backend]);
  });
}

/** 1000 up to 2340 are `1`, `20`, `21`, `22`, `230`, `231` and so on. */
function firstDigits(from: number, to: number): string[] {
  const found: string[] = [];
  for (let at = from, size = FIRST; at < to; at += size) {
    size = FIRST;
    while (at % size !== 0 || at + size > to) size /= 10;
    found.push(String(at / size));
  }
  return found;
}

/** For connections, of which there are fewer. The last that fits stays, so the largest bound comes first. */
export const drawLines = (isMeant: string, split: Split): string[] => [
  `tcp-request content set-var(txn.dice) ${DICE} if ${isMeant}`,
  ...split
    .toReversed()
    .map(
      ({ backend, upTo }) =>
        `tcp-request content set-var(txn.backend) str(${backend}) if ${isMeant} { var(txn.dice) -m int lt ${upTo} }`,
    ),
];
