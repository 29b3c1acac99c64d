/** Predicts what a drain does to the workloads. */
import { ClusterClient } from '../../client/cluster-client.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { Progress } from '../../server/process/progress.js';
import { stderr } from '../../server/process/terminal.js';
import { reportLines } from './report/text-report.js';
import { simulate } from './simulate.js';
import { nodeStep } from './steps.js';
import { takeCopy } from './take-copy.js';

/** For `troupe machines drain --dry-run`, whose exit code does not depend on the prediction. */
export async function previewDrain(nodes: readonly string[], client: ClusterClient): Promise<void> {
  try {
    const copy = await new Progress().step('Copying the cluster', () => takeCopy(client, new SystemClock()));
    stderr.lines(reportLines(await simulate(copy, nodeStep(copy, 'drain', nodes))));
  } catch (error) {
    stderr.line(`Warning: the effect on workloads is unknown: ${(error as Error).message}.`);
  }
}
