/** Defines `troupe chaos operator`. */
import { type Command, Option } from 'commander';
import { durationParser } from '../../../flags/duration-flag.js';
import { collectValues } from '../../../../server/flags/access-flags.js';
import { integerUpTo, parseDirectory } from '../../../../server/flags/shared-flags.js';
import { examples } from '../../../../server/process/command-line.js';
import { parseJsonFormat } from '../../../flags/shared-flags.js';

/** Each job has a cluster of about 150 MB. */
const JOBS_MAX = 64;
const EXIT_CODES =
  '\nExits with code 0 if no fault had a lasting effect, 1 for a finding, 2 if it could not test,\nand 3 if --budget has left cases out.\n';

const collect = (text: string, before: readonly string[] | undefined) => collectValues(parseDirectory(text), before);

export function addOperatorTest(chaos: Command): void {
  const shown = [
    'operator --crds config/crd/bases --sample shop.yaml -- bin/manager',
    'operator --scenario resize.yaml --jobs 4 -- bin/manager',
  ];
  chaos
    .command('operator')
    .summary('Test any operator under crashes, failed writes and stale caches')
    .description(
      'Run an operator through a scenario on temporary clusters: crash it after each write, fail each write, and delay or skip the events of its watches. See docs/chaos/operators.md',
    )
    .usage('[options] -- <command...>')
    .argument('<command...>', "The operator's program and its arguments. It gets KUBECONFIG")
    .addOption(new Option('--scenario <file>', 'YAML file with the setup and the steps').conflicts(['crds', 'sample']))
    .option('--crds <path>', 'Instead of a scenario: a file or directory with CRDs; repeatable', collect)
    .option('--sample <file>', 'Instead of a scenario: a resource to create and delete', parseDirectory)
    .option('--case <id>', "Run only this case, and print its steps and the operator's log; repeatable", collect)
    .option('--jobs <count>', "Cases to run at once. Turn off the operator's ports first", integerUpTo(JOBS_MAX), 1)
    .option('--budget <duration>', 'Start no further case after this time', durationParser())
    .option(
      '--cluster-program <file>',
      'Get each cluster from this program: it prints the path of a kubeconfig, and removes the cluster when its input closes',
      parseDirectory,
    )
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', EXIT_CODES + examples('chaos', shown))
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2)) // A wrong flag is no finding.
    .action(async (command, options) => (await import('./main.js')).testOperator(command, options));
}
