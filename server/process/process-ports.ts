/** The ports that every process has: system clock, randomness, event loop turns, the log, console output and metrics. */
import { ProcessMetrics } from '../../runtime/metrics/metrics-registry.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { type Logger, silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import type { Progress } from './progress.js';
import { logSkippedItems } from './skipped-item-log.js';

export interface ProcessPorts {
  readonly clock: SystemClock;
  readonly random: SystemRandom;
  readonly turn: SystemTurn;
  readonly logger: Logger;
  readonly progress: Progress;
  readonly metrics: ProcessMetrics;
}

export function processPorts(logger: Logger, progress: Progress): ProcessPorts {
  const metrics = new ProcessMetrics();
  const clock = new SystemClock();
  if (logger !== silentLogger) logSkippedItems(logger, clock); // A silent side task must not take over the process's log.
  return { metrics, clock, random: new SystemRandom(), turn: new SystemTurn(), logger, progress };
}

/** The context of a running process. Each component that starts adds its cleanup function to it. */
export interface ProcessContext extends ProcessPorts {
  readonly dataDirectory: string;
  readonly cleanups: Cleanups;
}

export type Cleanups = (() => Promise<void> | void)[];

/** Runs the cleanups in reverse order. Idempotent. */
export async function runCleanups(cleanups: Cleanups): Promise<void> {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
}
