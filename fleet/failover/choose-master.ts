/** Chooses, among those that have answered, a machine that has every write that was ever confirmed. */
import type { Answer, Election } from './view.js';

/** Any two of three machines have what the master and one other have confirmed. */
const ANSWERS_MIN = 2;

export interface Chosen {
  readonly name: string;
  /** The term of its data. */
  readonly term: number;
}

type Answers = readonly (readonly [string, Answer])[];

/** Undefined while nobody is known to have everything. The last master is chosen only with `isPatient`, since it has just failed, and the others might have to copy all from it. */
export function chooseMaster(election: Election, isPatient: boolean): Chosen | undefined {
  const all = Object.entries(election.answers).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const others = all.filter(([name]) => name !== election.deposed);
  return furthest(others) ?? (isPatient ? (furthest(all) ?? lastMaster(election)) : undefined);
}

/** Newer data wins before more data: what an old master wrote last, and nobody confirmed, may be longer than the truth. */
function furthest(answers: Answers): Chosen | undefined {
  const term = Math.max(...answers.map(([, answer]) => answer.term));
  // Whoever can't tell how far it has followed, or has an old or empty disk, may have confirmed what it has no more.
  const known = answers.flatMap(([name, answer]) =>
    answer.term === term && answer.offset !== undefined ? [{ name, offset: answer.offset }] : [],
  );
  if (known.length < ANSWERS_MIN) return undefined;
  const { name } = known.reduce((best, one) => (one.offset > best.offset ? one : best));
  return { name, term };
}

/** After restarts offsets say nothing, but the last master has all that was confirmed: its reign's data, or those it began with if nothing was written in it. */
function lastMaster({ answers, deposed, last, basis }: Election): Chosen | undefined {
  const own = answers[deposed];
  return own && (own.term === last || own.term === basis) ? { name: deposed, term: own.term } : undefined;
}
