/** Decides whether a workload goes down: it loses its last ready pod, or pods that its disruption budget needs. Pure. */
import { type Budget, countNeededDuring } from '../model/budgets.js';
import type { Outcome } from '../model/report.js';
import type { Run } from '../run/run.js';
import { readyOf, secondsBelow, type Timeline, timelineOfGroup } from './timelines.js';

export interface Outage {
  readonly seconds: number;
  readonly isLasting: boolean;
  /** Only if the workload keeps a ready pod. */
  readonly budget?: Outcome['budget'];
}

export function findOutage(run: Run, timeline: Timeline, budgets: readonly Budget[]): Outage | undefined {
  const { before, lowest, after } = readyOf(timeline, 0);
  if (lowest === before) return undefined;
  const breaches = budgets.flatMap((budget) => findBreach(run, budget) ?? []);
  const isLasting = after === 0 || (after < before && breaches.some((breach) => breach.isLasting));
  const seconds = Math.max(secondsBelow(timeline, 1), ...breaches.map((breach) => breach.seconds));
  if (lowest === 0) return { seconds, isLasting };
  return breaches[0] && { seconds, isLasting, budget: breaches[0].budget };
}

function findBreach(run: Run, budget: Budget): Outage | undefined {
  const timeline = timelineOfGroup(budget.members, run.samples);
  const { before, lowest, after } = readyOf(timeline, 0);
  const needed = countNeededDuring(budget, run.state);
  // A budget that is not met now is breached further only by another loss.
  const threshold = Math.min(needed, before);
  if (lowest >= threshold) return undefined;
  const { name } = budget.object.metadata;
  return { seconds: secondsBelow(timeline, threshold), isLasting: after < threshold, budget: { name, needed } };
}
