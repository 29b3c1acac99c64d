/** How measurements that are compared take turns. */
import { availableParallelism } from 'node:os';

/**
 * One after the other, or all at once where they have a single processor (`taskset -c 0`). Then the kernel lets them take turns every few milliseconds, so that a machine
 * whose speed changes from second to second slows all of them alike.
 */
export async function inTurns(measures: readonly (() => Promise<unknown>)[]): Promise<void> {
  if (availableParallelism() === 1) await Promise.all(measures.map((measure) => measure()));
  else for (const measure of measures) await measure();
}
