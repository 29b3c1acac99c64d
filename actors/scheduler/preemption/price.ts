/** The cost of a preemption offer, by kube-scheduler's criteria. */
import type { PreemptionCost } from '../../../schemas/messages/auction.js';
import type { VictimSet } from './choose-victims.js';

/** Makes every priority non-negative, so that an additional victim never lowers the sum. */
const PRIORITY_OFFSET = 2 ** 31;

export function priceOf({ victims, violations }: VictimSet): PreemptionCost {
  const highest = victims[0]?.priority ?? Number.MIN_SAFE_INTEGER;
  let sum = 0;
  let earliestStart = '~';
  for (const { priority, startTime } of victims) {
    sum += priority + PRIORITY_OFFSET;
    if (priority === highest && startTime !== undefined && startTime < earliestStart) earliestStart = startTime;
  }
  return { violations, highest, sum, victims: victims.length, earliestStart };
}

/**
 * Negative if `a` is cheaper. Compares, in order: budget violations, highest victim priority, sum of priorities, number
 * of victims, and start time (later is cheaper).
 */
export function comparePrices(a: PreemptionCost, b: PreemptionCost): number {
  return (
    a.violations - b.violations ||
    a.highest - b.highest ||
    a.sum - b.sum ||
    a.victims - b.victims ||
    (a.earliestStart > b.earliestStart ? -1 : a.earliestStart < b.earliestStart ? 1 : 0)
  );
}
