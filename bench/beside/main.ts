/**
 * `npm run bench -- NAME… --beside COMMIT` compares the cost of the current build with that of another commit, in
 * alternating rounds of one run.
 */
import { median } from '../harness/distribution.js';
import { type Figure, tableOf } from '../harness/report.js';
import { inTurns } from '../harness/turns.js';
import { buildOf, ownRoot } from '../../test/harness/checkout.js';
import { type Interval, intervalOf, isNarrow, verdictOf } from '../../test/harness/ratio-interval.js';
import { type Comparison, comparisons, type Measured, type Session } from './comparisons.js';

export interface BesideOptions {
  readonly commit: string;
  /** Allowed regression against the other build, in percent. If undefined, the ratios are only reported. */
  readonly limitPercent: number | undefined;
}

const roundsMin = 5;
const roundsMax = 30;

interface Compared {
  readonly name: string;
  readonly other: number;
  readonly own: number;
  /** One for each round. */
  readonly ratios: readonly number[];
  readonly interval: Interval;
}

/** Returns true if every figure is conclusive and within the limit. */
export async function beside(
  names: readonly string[],
  { commit, limitPercent }: BesideOptions,
  say: (text: string) => void,
): Promise<boolean> {
  const other = buildOf(commit, say);
  const limit = limitPercent === undefined ? Infinity : 1 + limitPercent / 100;
  const compared: Compared[] = [];
  try {
    for (const name of names.length > 0 ? names : Object.keys(comparisons)) {
      say(name);
      compared.push(...(await compare(comparisons[name]!, other, say)));
    }
  } finally {
    for (const part of Object.values(comparisons)) await part.close?.();
  }
  process.stdout.write(
    `\n${tableOf(
      compared.map((one) => figureOf(one, commit, limit)),
      'other build',
    )}\n`,
  );
  return compared.every(({ interval }) => verdictOf(interval, limit) === 'held');
}

/** Runs rounds until all confidence intervals are narrow or the maximum number of rounds is reached. */
async function compare(part: Comparison, other: string, say: (text: string) => void): Promise<Compared[]> {
  const rounds: Round[] = [];
  for (;;) {
    rounds.push(await roundOf(part, other, rounds.length % 2 === 1));
    if (rounds.length < 2) continue;
    const compared = Object.keys(rounds[0]![0]!.own).map((name) => comparedOf(name, rounds));
    say(`round ${rounds.length}: ${compared.map(progressOf).join('; ')}`);
    const isDone = rounds.length >= roundsMin && compared.every(({ interval }) => isNarrow(interval));
    if (isDone || rounds.length >= Number(process.env['BENCH_ROUNDS'] ?? part.roundsMax ?? roundsMax)) return compared;
  }
}

/** One measurement of each build, made one after the other. */
interface Turn {
  readonly other: Measured;
  readonly own: Measured;
}

type Round = readonly Turn[];

/**
 * Starts both builds and measures them alternately. The order flips on each turn, because the machine's speed drifts.
 */
async function roundOf(part: Comparison, other: string, ownFirst: boolean): Promise<Round> {
  const sessions = new Map<string, Session>();
  try {
    const roots = ownFirst ? [ownRoot, other] : [other, ownRoot];
    await inTurns(roots.map((root) => async () => sessions.set(root, await part.open(root))));
    const turns: Turn[] = [];
    for (let turn = 0; turn < part.turns; turn++) {
      const measured = new Map<string, Measured>();
      const inOrder = [...sessions];
      const measures = (turn % 2 === 0 ? inOrder : inOrder.toReversed()).map(([root, session]) => async () => {
        measured.set(root, await session.measure());
      });
      await inTurns(measures);
      turns.push({ other: measured.get(other)!, own: measured.get(ownRoot)! });
    }
    return turns;
  } finally {
    for (const session of sessions.values()) await session.end();
  }
}

/**
 * Uses the mean of a round's turns: a garbage collection makes one turn 50% more expensive, and that cost belongs to
 * all of them.
 */
function comparedOf(name: string, rounds: readonly Round[]): Compared {
  const meanOf = (turns: Round, side: keyof Turn) =>
    turns.reduce((sum, turn) => sum + turn[side][name]!, 0) / turns.length;
  const ratios = rounds.map((turns) => meanOf(turns, 'own') / meanOf(turns, 'other'));
  const of = (side: keyof Turn) => median(rounds.map((turns) => meanOf(turns, side)));
  return { name, own: of('own'), other: of('other'), ratios, interval: intervalOf(ratios) };
}

function figureOf({ name, other, own, ratios, interval }: Compared, commit: string, limit: number): Figure {
  const verdict = verdictOf(interval, limit);
  const summary = `95 % interval: ${textOf(interval)}, ${ratios.length} rounds`;
  const notes = {
    'no result': 'no result: the interval is wider than 5 %',
    broken: `the limit of ${limit.toFixed(2)} is exceeded`,
    held: `within the limit of ${limit.toFixed(2)}`,
  };
  return {
    name,
    value: own.toPrecision(4),
    limit: `${other.toPrecision(4)} at ${commit}`,
    ratio: interval.ratio,
    note: verdict === 'held' && limit === Infinity ? summary : `${summary}; ${notes[verdict]}`,
  };
}

const progressOf = ({ name, ratios, interval }: Compared): string =>
  `${name} ${ratios.at(-1)!.toFixed(3)}, interval so far ${textOf(interval)}`;

const textOf = ({ low, high }: Interval): string => `${low.toFixed(3)} to ${high.toFixed(3)}`;
