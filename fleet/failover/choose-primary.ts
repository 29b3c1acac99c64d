/**
 * Chooses the next Redis primary: one of the nodes that have responded to the election and has every acknowledged
 * write.
 */
import { compareCopies, newestOf, type PositionedCopy } from './data-position.js';
import type { ElectionVote, Election } from './view.js';

/** A write is acknowledged by the primary and one replica, so any two of the three nodes include one that has it. */
const ANSWERS_MIN = 2;
const ALL_ANSWERS = 3;

export interface ChosenPrimary {
  readonly name: string;
  /** The term of the node's data. */
  readonly term: number;
}

type Answers = readonly (readonly [string, ElectionVote])[];

/**
 * Returns undefined while no node is known to have every write. The previous primary is eligible only with `isPatient`,
 * because it has just failed and the replicas might need a full resync from it.
 */
export function choosePrimary(election: Election, isPatient: boolean): ChosenPrimary | undefined {
  const all = Object.entries(election.answers).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const others = all.filter(([name]) => name !== election.deposed);
  if (!isPatient) return mostUpToDate(others);
  return mostUpToDate(others) ?? mostUpToDate(all) ?? previousPrimary(election) ?? newestOfAll(election);
}

/**
 * A newer term beats a higher offset: an old primary may have more data, but its last writes were never acknowledged.
 */
function mostUpToDate(answers: Answers): ChosenPrimary | undefined {
  const term = Math.max(...answers.map(([, answer]) => answer.term));
  // A node with an unknown offset, or with an old or empty disk, may have lost writes that it acknowledged.
  const known = answers.flatMap(([name, answer]) =>
    answer.term === term && answer.offset !== undefined ? [{ name, offset: answer.offset }] : [],
  );
  if (known.length < ANSWERS_MIN) return undefined;
  const { name } = known.reduce((best, candidate) => (candidate.offset > best.offset ? candidate : best));
  return { name, term };
}

/**
 * After restarts, offsets are meaningless, but the previous primary has every acknowledged write. Its data must be from
 * its own term, or from the term that it started with if it wrote nothing.
 */
function previousPrimary(election: Election): ChosenPrimary | undefined {
  const { answers, deposed, last, basis } = election;
  const own = answers[deposed];
  if (!own || isPrimaryOutdated(election)) return undefined;
  return own.term === last || own.term === basis ? { name: deposed, term: own.term } : undefined;
}

/** A replica has nothing of a term that the primary of that term lacks, unless the primary's disk was set back. */
export function isPrimaryOutdated({ answers, deposed, last }: Election): boolean {
  const own = answers[deposed];
  if (!own) return false;
  if (own.term < last) return Object.values(answers).some(({ term }) => term === last);
  const copies = positionedCopies(answers);
  const ownCopy = copies.find(({ name }) => name === deposed);
  return ownCopy !== undefined && copies.some((copy) => compareCopies(copy, ownCopy) > 0);
}

/** Each acknowledged write reached two disks, so the newest of all three has it even if one was emptied or set back. */
function newestOfAll({ answers, basis }: Election): ChosenPrimary | undefined {
  const copies = positionedCopies(answers);
  if (copies.length < ALL_ANSWERS) return undefined;
  if (copies.filter(({ term }) => term > 0).length < ANSWERS_MIN) return undefined;
  const { name, term } = newestOf(copies);
  return term >= basis ? { name, term } : undefined;
}

const positionedCopies = (answers: Election['answers']): (PositionedCopy & ChosenPrimary)[] =>
  Object.entries(answers).flatMap(([name, { term, position }]) => (position ? [{ name, term, position }] : []));
