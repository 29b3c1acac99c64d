/** `troupe chaos operator`: reads the scenario, runs the sweep, and prints the report. */
import { setMaxListeners } from 'node:events';
import path from 'node:path';
import { stderr, stdout } from '../../../../server/process/terminal.js';
import { exitWithParent } from '../../../../server/process/exit-with-parent.js';
import { reportOf, reportText } from '../../../../chaos/operator/report.js';
import { readScenario, sampleScenario } from '../../../../chaos/operator/scenario/read-scenario.js';
import type { Scenario } from '../../../../chaos/operator/scenario/scenario.js';
import { sweep } from '../../../../chaos/operator/sweep.js';

interface OperatorOptions {
  readonly scenario?: string;
  readonly crds?: readonly string[];
  readonly sample?: string;
  readonly case?: readonly string[];
  readonly jobs: number;
  readonly budget?: number;
  readonly clusterProgram?: string;
  readonly output?: 'json';
}

const EXIT_CODES = { passed: 0, failed: 1, untested: 2, incomplete: 3, interrupted: 130 };

/** npm runs scripts in the package's directory. */
const userDirectory = (): string => process.env['INIT_CWD'] ?? process.cwd();
const resolve = (file: string): string => path.resolve(userDirectory(), file);

/** Sets the exit code. */
export async function testOperator(command: readonly string[], options: OperatorOptions): Promise<void> {
  const signal = abortOnSignals();
  exitWithParent(() => signal.aborted, EXIT_CODES.untested);
  try {
    process.exitCode = await sweepAndReport(command, options, signal);
  } catch (error) {
    const { message, stack } = error as Error;
    if (!signal.aborted)
      stderr.message(`troupe: cannot test the operator: ${process.env['TROUPE_DEBUG'] ? stack : message}`);
    process.exitCode = EXIT_CODES.untested;
  }
  if (signal.aborted) process.exitCode = EXIT_CODES.interrupted;
}

/** A second signal exits at once. The watchdogs then clean up. */
function abortOnSignals(): AbortSignal {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  const onSignal = (): void => {
    if (controller.signal.aborted) process.exit(EXIT_CODES.interrupted);
    stderr.line('Interrupted: removing the clusters.');
    controller.abort();
  };
  for (const name of ['SIGINT', 'SIGTERM'] as const) process.on(name, onSignal);
  return controller.signal;
}

function scenarioOf({ scenario, crds, sample }: OperatorOptions): Promise<Scenario> {
  if (scenario !== undefined) return readScenario(resolve(scenario));
  if (sample === undefined) throw new Error('specify --scenario FILE, or --crds DIRECTORY with --sample FILE');
  return sampleScenario((crds ?? []).map(resolve), resolve(sample));
}

async function sweepAndReport(
  command: readonly string[],
  options: OperatorOptions,
  signal: AbortSignal,
): Promise<number> {
  const scenario = await scenarioOf(options);
  const { jobs, budget: budgetMs, case: caseIds = [] } = options;
  const clusterProgram = options.clusterProgram && resolve(options.clusterProgram);
  stderr.line('The operator gets only temporary clusters, but its other credentials, calls and ports are real.');
  const swept = await sweep({
    scenario,
    command,
    cwd: userDirectory(),
    clusterProgram,
    signal,
    jobs,
    budgetMs,
    caseIds,
  });
  const report = reportOf(swept, caseIds.length > 0);
  if (options.output === 'json') stdout.json(report);
  else stdout.lines(reportText(report, swept, caseIds.length > 0).split('\n'));
  return EXIT_CODES[report.verdict];
}
