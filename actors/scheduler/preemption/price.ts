/** What a place costs that others must leave, and which of two is cheaper: the criteria of kube-scheduler, in their order. Pure. */
import type { Price } from '../../../schemas/messages/auction.js';
import type { VictimSet } from './choose-victims.js';

/** More pods cost more, however low their priorities. */
const PRIORITY_OFFSET = 2 ** 31;

export function priceOf({ victims, violations }: VictimSet): Price {
  const highest = victims[0]?.priority ?? Number.MIN_SAFE_INTEGER;
  let sum = 0;
  let earliestStart = '~';
  for (const { priority, startTime } of victims) {
    sum += priority + PRIORITY_OFFSET;
    if (priority === highest && startTime !== undefined && startTime < earliestStart) earliestStart = startTime;
  }
  return { violations, highest, sum, victims: victims.length, earliestStart };
}

/** Below zero: `a` is the cheaper. Fewest violated budgets, least important victim, least in sum, fewest, youngest. */
export function comparePrices(a: Price, b: Price): number {
  return (
    a.violations - b.violations ||
    a.highest - b.highest ||
    a.sum - b.sum ||
    a.victims - b.victims ||
    (a.earliestStart > b.earliestStart ? -1 : a.earliestStart < b.earliestStart ? 1 : 0)
  );
}
