/** Interleaves measurements that are compared with each other. */
import { availableParallelism } from 'node:os';

/**
 * Runs the measurements sequentially, or concurrently on a single CPU (`taskset -c 0`). In that case the kernel
 * switches between them every few milliseconds, so changes in the machine's speed affect all of them equally.
 */
export async function inTurns(measures: readonly (() => Promise<unknown>)[]): Promise<void> {
  if (availableParallelism() === 1) await Promise.all(measures.map((measure) => measure()));
  else for (const measure of measures) await measure();
}
