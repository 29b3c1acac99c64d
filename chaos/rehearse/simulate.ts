/** Runs a rehearsal in its own thread. */
import { stderr } from '../../server/process/terminal.js';
import type { ClusterCopy, Question } from '../../simulator/rehearsal/model/cluster-copy.js';
import type { Report } from '../../simulator/rehearsal/model/report.js';
import { RehearsalThread } from '../../simulator/rehearsal/rehearsal-thread.js';

export interface SimulationOptions {
  readonly seed?: number;
  readonly accept?: readonly string[];
  readonly strict?: boolean;
  readonly allowDowntime?: readonly string[];
}

export async function simulate(
  copy: ClusterCopy,
  question: Question,
  options: SimulationOptions = {},
): Promise<Report> {
  const { seed = 1, accept: accepted = [], strict: isStrict = false, allowDowntime: mayRestart = [] } = options;
  const thread = new RehearsalThread(new URL('./rehearsal-worker.js', import.meta.url));
  try {
    return await thread.rehearse({ copy, question, seed, accepted, isStrict, mayRestart }, (text) =>
      stderr.line(`${text} …`),
    );
  } finally {
    await thread.close();
  }
}
