/** What every process stands on, whatever it runs: the machine's clock, chance and turns, a log, and lines for whoever started it. */
import { SystemClock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import type { Progress } from './progress.js';

export interface ProcessPorts {
  readonly clock: SystemClock;
  readonly random: SystemRandom;
  readonly turn: SystemTurn;
  readonly logger: Logger;
  readonly progress: Progress;
}

export function processPorts(logger: Logger, progress: Progress): ProcessPorts {
  return { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn(), logger, progress };
}

/** A process that has begun: what it starts adds how it ends. */
export interface Life extends ProcessPorts {
  readonly dataFolder: string;
  readonly ends: Ends;
}

export type Ends = (() => Promise<void> | void)[];

/** In reverse of the order in which they were added. Repeatable. */
export async function endAll(ends: Ends): Promise<void> {
  for (const end of ends.splice(0).reverse()) await end();
}
