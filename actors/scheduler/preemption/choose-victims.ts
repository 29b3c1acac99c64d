/** Which pods of a node would have to go for a pod of higher priority: kube-scheduler's DefaultPreemption. Pure; the trial is as before afterwards. */
import type { ObjectKey } from '../../../schemas/meta/object.js';
import type { PodIdentity, PodRequest } from '../../../schemas/messages/auction.js';
import type { FilterFailure } from '../filters/filter-failure.js';

/** A pod that runs on the node, as far as a view shows it. */
export interface Occupant {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly priority: number;
  /** As on the wire, which sorts. */
  readonly startTime: string | undefined;
  readonly request: PodRequest;
  readonly identity: PodIdentity;
  readonly isTerminating: boolean;
}

/** The node, with pods taken off and put back for a moment. */
export interface DryRun {
  remove(occupant: Occupant): void;
  add(occupant: Occupant): void;
  /** Why the newcomer would not fit now. */
  checkFit(): FilterFailure | undefined;
}

export interface VictimSet {
  /** The most important first. Those that are going anyway are not among them. */
  readonly victims: readonly Occupant[];
  /** How many of them a disruption budget would keep. */
  readonly violations: number;
}

/** none: no pod there is of lower priority, and the newcomer doesn't fit. unfit: it would not help if all such pods went. */
export type VictimChoice =
  | { readonly kind: 'none' }
  | { readonly kind: 'unfit'; readonly failure: FilterFailure }
  | { readonly kind: 'victims'; readonly victimSet: VictimSet };

const NONE: VictimChoice = { kind: 'none' };

const started = ({ startTime }: Occupant): string => startTime ?? '~'; // Not yet: later than all.

/** Pods of higher priority come first, then those that run longer. */
function byImportance(a: Occupant, b: Occupant): number {
  if (a.priority !== b.priority) return b.priority - a.priority;
  const [one, other] = [started(a), started(b)];
  return one < other ? -1 : one > other ? 1 : 0;
}

/**
 * Takes off all pods of lower priority, then puts back as many as leave room: first those that budgets would keep, and the more important ones first.
 * `kept`: of pods in order of importance, those whose going would violate a budget.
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
