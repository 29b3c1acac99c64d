/** `troupe problems`. */
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import type { ProblemList } from '../../../schemas/problems/problem.js';
import { explainOldServer } from '../../../client/old-server.js';
import { problemLines } from './problems-view.js';
import { stdout } from '../../../server/process/terminal.js';

export interface ProblemsOptions extends ConnectOptions {
  readonly namespace?: string;
  readonly allNamespaces?: boolean;
  readonly tail?: string;
  readonly output?: 'json';
}

/** Throws a one-line Error on failure. */
export async function showProblems(options: ProblemsOptions): Promise<void> {
  const { tail, output } = options;
  if (tail !== undefined && !/^(\d\d?|100)$/.test(tail))
    throw new Error(`--tail ${tail} is not a number from 0 to 100`);
  const namespace = options.allNamespaces ? undefined : options.namespace;
  const client = await ClusterClient.connect(options, { retry: 'throttled' });
  try {
    const list = await client
      .get<ProblemList>('/troupe/v1/problems', { namespace, logLines: tail })
      .catch(explainOldServer('problems'));
    const view = { namespace, width: process.stdout.columns || undefined };
    if (output === 'json') stdout.json(list);
    else stdout.lines(problemLines(list, view));
    if (list.problems.length > 0) process.exitCode = 1;
  } finally {
    client.close();
  }
}
