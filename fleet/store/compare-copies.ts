/** Judges the copies of the store that respond, for recoveries, repairs and backups without the API. Pure. */
import { isPrimaryOutdated } from '../failover/choose-primary.js';
import { compareCopies, newestOf, type PositionedCopy } from '../failover/data-position.js';
import type { Election, FleetView } from '../failover/view.js';

export interface StoreCopy extends PositionedCopy {
  /** The node's name. */
  readonly name: string;
  readonly isPrimary: boolean;
  readonly hasReplica: boolean;
}

export interface StoreSurvey {
  /** Undefined if etcd has no quorum, or no view. It was read before the copies. */
  readonly view: FleetView | undefined;
  readonly copies: readonly StoreCopy[];
}

/** How to end an election that the failover managers cannot decide. */
export interface ManualElection {
  readonly election: Election;
  readonly compared: readonly StoreCopy[];
  readonly newest: StoreCopy;
  /** Reasons why acknowledged writes may be missing, even if no disk was restored from a snapshot. */
  readonly doubts: readonly string[];
}

/** Returns the elected primary if it has begun its term. It has every acknowledged write. */
export function findPrimaryCopy({ view, copies }: StoreSurvey): StoreCopy | undefined {
  if (view?.store.kind !== 'reign') return undefined;
  const { owner } = view.store;
  return copies.find(({ name, term, isPrimary }) => name === owner && isPrimary && term === view.number);
}

/**
 * Each acknowledged write is on two of the three disks, so the newer of any two has it. Returns undefined unless two
 * nodes have voted, because only those have stopped replicating.
 */
export function planManualElection({ view, copies }: StoreSurvey): ManualElection | undefined {
  if (view?.store.kind !== 'election') return undefined;
  const election = view.store;
  const compared = copies.filter(({ name }) => name in election.answers);
  if (compared.length < 2) return undefined;
  const newest = newestOf(compared);
  return isEmpty(newest) ? undefined : { election, compared, newest, doubts: listDoubts(election, compared) };
}

function listDoubts(election: Election, compared: readonly StoreCopy[]): string[] {
  const doubts = compared.flatMap((copy) => findDoubt(election, copy) ?? []);
  if (isPrimaryOutdated(election)) doubts.push(`the disk of ${election.deposed}, the last primary, has lost writes`);
  if (compared.every(({ term }) => term < election.basis)) doubts.push('every copy has missed a failover');
  return doubts;
}

function findDoubt({ copying }: Election, copy: StoreCopy): string | undefined {
  if (isEmpty(copy)) return `the copy on ${copy.name} is empty`;
  if (copying?.includes(copy.name)) return `${copy.name} had not finished copying the store to its disk`;
  return undefined;
}

export const isEmpty = ({ position }: StoreCopy): boolean => position.writes === 0;

/** One indented line for each copy, the newest first. */
export function describeCopies(copies: readonly StoreCopy[]): string {
  const newest = newestOf(copies);
  const sorted = copies.toSorted((a, b) => compareCopies(b, a));
  return sorted.map((copy) => `  ${copy.name}: ${describeCopy(copy, newest)}`).join('\n');
}

function describeCopy(copy: StoreCopy, newest: StoreCopy): string {
  if (isEmpty(copy)) return 'empty';
  const place = `term ${copy.term}, position ${copy.position.writes}`;
  if (copy === newest) return `${place} (the newest)`;
  if (compareCopies(copy, newest) === 0) return `${place} (the same as on ${newest.name})`;
  return `${place} (${copy.term < newest.term ? 'missed a failover' : 'older'})`;
}
