/**
 * Chooses the next Redis primary: one of the nodes that have responded to the election and has every acknowledged
 * write.
 */
import type { ElectionVote, Election } from './view.js';

/** A write is acknowledged by the primary and one replica, so any two of the three nodes include one that has it. */
const ANSWERS_MIN = 2;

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
  return mostUpToDate(others) ?? (isPatient ? (mostUpToDate(all) ?? previousPrimary(election)) : undefined);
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
function previousPrimary({ answers, deposed, last, basis }: Election): ChosenPrimary | undefined {
  const own = answers[deposed];
  return own && (own.term === last || own.term === basis) ? { name: deposed, term: own.term } : undefined;
}
