/** Defines `troupe chaos rehearse`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { examples } from '../../../../server/process/command-line.js';
import { withCluster } from '../../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../../flags/shared-flags.js';
import { parseAccepted } from './accepted-doubts.js';
import type { Action, RehearseOptions } from './main.js';

const EXIT_CODES = '\nExits with code 0 if no harm was found, 1 for harm, and 2 if the result is unknown.\n';
const NAMESPACE = ['-n, --namespace <name>', "Namespace of the objects (default: the kubeconfig's)"] as const;

/** If the last value won, a safe verdict would seem to cover the others too. */
function once(value: string, previous: string | undefined): string {
  if (previous !== undefined) throw new InvalidArgumentError('Specify this option only once.');
  return value;
}

function parseWorkload(name: string, before: readonly string[] = []): readonly string[] {
  if (name.split('/').length !== 3) throw new InvalidArgumentError('Use NAMESPACE/KIND/NAME, as a report shows it.');
  return [...before, name];
}

export function addRehearse(chaos: Command, parseSeed: (text: string) => number): void {
  const lines = [
    'weakest --html report.html',
    'drain m2',
    'lose -l topology.kubernetes.io/zone=a',
    'apply -f app.yaml --accept secret',
  ];
  const shown = lines.map((line) => `rehearse ${line}`);
  const rehearse = chaos
    .command('rehearse')
    .helpCommand(false)
    .description('Predict what a failure or a change would do, on a simulated copy of any Kubernetes cluster')
    .addHelpText('after', EXIT_CODES + examples('chaos', shown))
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2)); // A wrong flag is not harm.
  const add = (action: Action, description: string): Command => {
    const command = withCluster(rehearse.command(action)).description(description);
    return command.action(async () =>
      (await import('./main.js')).rehearse(action, command.args, command.opts<RehearseOptions>()),
    );
  };
  const addQuestion = (action: Action, description: string): Command =>
    add(action, description)
      .addOption(new Option('--from <file>', 'Use a saved copy').conflicts(['kubeconfig', 'context', 'data']))
      .option(
        '--accept <name>',
        'Accept a doubt that you have checked, e.g. secret or webhook/NAME (repeatable)',
        parseAccepted,
      )
      .option('--seed <number>', 'First of the three random seeds (default: 1)', parseSeed)
      .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
      .option('--html <file>', 'Also write the report as one HTML file')
      .addHelpText('after', EXIT_CODES);
  const addFailure = (action: Action, description: string): Command =>
    addQuestion(action, description)
      .option('--experiment <file>', 'Write an outage as an experiment for `troupe chaos run`')
      .option('--workload <name>', "The experiment's workload, as the report names it (default: the first)");
  addFailure('weakest', 'Find the smallest failure that takes each workload down, and how to prevent it')
    .option('-n, --namespace <name>', 'Report only the workloads of this namespace', once)
    .addOption(new Option('--failures <count>', 'Nodes that fail at once').choices(['1', '2']).default('1'));
  for (const command of [addFailure('drain', 'Rehearse a drain'), addFailure('lose', 'Rehearse the loss of nodes')])
    command
      .argument('[nodes...]', 'Node names')
      .option('-l, --selector <labels>', 'Select nodes by label, e.g. topology.kubernetes.io/zone=a', once);
  addQuestion('apply', 'Rehearse `kubectl apply`')
    .requiredOption('-f, --filename <file...>', 'Manifest files or directories, or - for standard input')
    .option(
      '--allow-downtime <workload>',
      'Do not count the restart of this workload as harm, e.g. shop/deployment/mail (repeatable)',
      parseWorkload,
    )
    .option('--strict', 'Make the result unknown if a change, such as a new image, could not be tried')
    .option(...NAMESPACE);
  addQuestion('delete', 'Rehearse `kubectl delete`')
    .argument('<objects...>', 'TYPE NAME or TYPE/NAME')
    .option(...NAMESPACE);
  add('save', 'Save a copy without secrets, for --from').argument('<file>', 'File to write');
}
