/** A worker process that runs the seeds that its parent sends, until the parent disconnects. */
import { failureText, type SimulationKind, simulationKinds } from './simulation-kinds.js';

export interface WorkerOrder {
  readonly kind: SimulationKind;
  readonly first: number;
  readonly count: number;
  /** Whether to stop the batch at the first failure. */
  readonly stops: boolean;
}

export interface WorkerAnswer {
  readonly lives: number;
  readonly failures: readonly string[];
}

const LINES = 40;

Error.stackTraceLimit = 0; // Runs create thousands of errors. For a stack trace, run the failed seed alone.

process.on('disconnect', () => process.exit()); // There is no parent left to report to.
process.on('message', (order) => void live(order as WorkerOrder).then((answer) => process.send!(answer)));

async function live({ kind, first, count, stops }: WorkerOrder): Promise<WorkerAnswer> {
  const failures: string[] = [];
  let lives = 0;
  for (let seed = first; seed < first + count && !(stops && failures.length > 0); seed++) {
    const report = await simulationKinds[kind](seed);
    lives++;
    if (report.failure) failures.push(failureText(kind, report, LINES));
  }
  return { lives, failures };
}
