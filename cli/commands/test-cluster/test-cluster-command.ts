/** Defines `troupe test-cluster`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { durationParser } from '../../flags/duration-flag.js';
import { collectValues, withAdmissionFlags, withBundlesFlag } from '../../../server/flags/access-flags.js';
import { hostsOption } from '../../../server/flags/hosts-flag.js';
import { parseDirectory } from '../../../server/flags/shared-flags.js';
import { examples } from '../../../server/process/command-line.js';

/** As for `troupe up`. */
const NODES_MAX = 10_000;
const LAG_MS_MAX = 60_000;

function parseNodes(text: string): number {
  if (!/^\d+$/.test(text) || Number(text) > NODES_MAX)
    throw new InvalidArgumentError(`Must be an integer from 0 to ${NODES_MAX}.`);
  return Number(text);
}

const controllersHelp = 'With none, only the API server runs, as in envtest: no controllers, no scheduler and no nodes';

export function addTestCluster(program: Command): Command {
  const command = program
    .command('test-cluster')
    .description('Run a command, such as a test suite, against its own temporary cluster')
    .argument('[args...]', 'The command and its arguments. It gets KUBECONFIG and USE_EXISTING_CLUSTER=true')
    .usage('[options] <args...>')
    .addOption(new Option('--controllers <set>', controllersHelp).choices(['all', 'none']).default('all'))
    .addOption(hostsOption())
    .option('--nodes <count>', 'Number of nodes; without --hosts, several must be simulated (default: 1)', parseNodes)
    .addOption(
      new Option('--runtime <name>', 'Container runtime; with --hosts, docker runs each node in a container')
        .choices(['simulated', 'docker', 'containerd'])
        .default('simulated'),
    )
    .option(
      '--crds <path>',
      'File or directory with CustomResourceDefinitions to install; repeatable',
      (text, before: readonly string[] | undefined) => collectValues(parseDirectory(text), before),
    )
    .option('--log-file <file>', "Append the cluster's log to this file", parseDirectory)
    .option(
      '--watch-lag <duration>',
      'Delay the events of every watch, so that caches are stale, e.g. 500ms',
      durationParser({ maxMs: LAG_MS_MAX }),
    )
    // For `startCluster()` and `troupe chaos operator`.
    .addOption(new Option('--until-stdin-closes').hideHelp())
    .addOption(new Option('--skip-probe-delays').hideHelp());
  return withAdmissionFlags(withBundlesFlag(command))
    .addHelpText(
      'after',
      examples('test-cluster', [
        '--nodes 3 --crds config/crd/bases npm test',
        '--controllers none go test ./...',
        '--hosts 3 --nodes 3 --runtime docker ./e2e.sh',
      ]),
    )
    .action(async (words, options) => (await import('./main.js')).runTestCluster(words, options));
}
