/**
 * Selects the pods to evict from one node for a pod of higher priority, as kube-scheduler's DefaultPreemption does. The
 * dry run is restored before returning.
 */
import type { ObjectKey } from '../../../schemas/meta/object.js';
import type { PodIdentity, PodRequest } from '../../../schemas/messages/auction.js';
import type { FilterFailure } from '../filters/filter-failure.js';

/** A pod that a view shows on the node. */
export interface Occupant {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly priority: number;
  /** RFC 3339, so string order is time order. */
  readonly startTime: string | undefined;
  readonly request: PodRequest;
  readonly identity: PodIdentity;
  readonly isTerminating: boolean;
}

/** Simulates removing pods from a node and adding them back. */
export interface DryRun {
  remove(occupant: Occupant): void;
  add(occupant: Occupant): void;
  /** Returns why the preemptor does not fit in the current state, or undefined if it fits. */
  checkFit(): FilterFailure | undefined;
}

export interface VictimSet {
  /** Sorted by descending importance. Excludes pods that are already terminating. */
  readonly victims: readonly Occupant[];
  /** The number of victims whose eviction violates a disruption budget. */
  readonly violations: number;
}

/**
 * The result for one node:
 * - `none`: the preemptor does not fit, and no pod has a lower priority.
 * - `unfit`: it would not fit even if all pods of lower priority were evicted.
 * - `victims`: it fits after the given evictions.
 */
export type VictimChoice =
  | { readonly kind: 'none' }
  | { readonly kind: 'unfit'; readonly failure: FilterFailure }
  | { readonly kind: 'victims'; readonly victimSet: VictimSet };

const NONE: VictimChoice = { kind: 'none' };

const startTimeOf = ({ startTime }: Occupant): string => startTime ?? '~'; // Not started yet: sorts last.

/** Sorts by descending priority, then by earliest start. */
function byImportance(a: Occupant, b: Occupant): number {
  if (a.priority !== b.priority) return b.priority - a.priority;
  const [first, other] = [startTimeOf(a), startTimeOf(b)];
  return first < other ? -1 : first > other ? 1 : 0;
}

/**
 * Removes all pods of lower priority, then adds back as many as still let the preemptor fit: first those protected by a
 * budget, then the others, each by descending importance. `findViolating` returns the candidates whose eviction would
 * violate a budget.
 */
export function chooseVictims(
  occupants: Iterable<Occupant>,
  priority: number,
  dryRun: DryRun,
  findViolating: (candidates: readonly Occupant[]) => ReadonlySet<Occupant>,
): VictimChoice {
  const lower: Occupant[] = [];
  for (const occupant of occupants) if (occupant.priority < priority) lower.push(occupant);
  for (const occupant of lower) dryRun.remove(occupant);
  const failure = dryRun.checkFit();
  if (failure) {
    for (const occupant of lower) dryRun.add(occupant);
    return lower.length === 0 ? NONE : { kind: 'unfit', failure };
  }
  const victimSet = reprieve(lower, dryRun, findViolating);
  for (const occupant of lower) if (occupant.isTerminating) dryRun.add(occupant);
  for (const victim of victimSet.victims) dryRun.add(victim);
  return { kind: 'victims', victimSet };
}

function reprieve(
  lower: readonly Occupant[],
  dryRun: DryRun,
  findViolating: (candidates: readonly Occupant[]) => ReadonlySet<Occupant>,
): VictimSet {
  const candidates = lower.filter(({ isTerminating }) => !isTerminating).sort(byImportance);
  const violating = findViolating(candidates);
  const victims: Occupant[] = [];
  let violations = 0;
  const consider = (candidate: Occupant): boolean => {
    dryRun.add(candidate);
    if (!dryRun.checkFit()) return false;
    dryRun.remove(candidate);
    victims.push(candidate);
    return true;
  };
  for (const candidate of candidates) if (violating.has(candidate) && consider(candidate)) violations++;
  for (const candidate of candidates) if (!violating.has(candidate)) consider(candidate);
  return { victims: violating.size > 0 ? victims.sort(byImportance) : victims, violations };
}
