/** Defines `troupe support-bundle`. */
import { type Command, Option } from 'commander';
import { secondsParser } from '../../flags/duration-flag.js';
import { parseDirectory } from '../../../server/flags/shared-flags.js';
import { examples } from '../../../server/process/command-line.js';
import { withKubeconfig } from '../../flags/cluster-flags.js';

const TIMEOUT_SECONDS = 60;
const TIMEOUT_SECONDS_MAX = 3_600;

export function addSupportBundle(program: Command): void {
  withKubeconfig(
    program.command('support-bundle'),
    'Kubeconfig for the API, for example on a worker (default: that of the cluster)',
  )
    .description('Collect versions, rules, logs and problems into one file, without secrets')
    .argument('[file]', 'File to create (default: troupe-support-TIME.tar.gz)')
    .option(
      '--data-dir, --data <dir>',
      `Data directory of the cluster or node; if no cluster runs there, this machine's fleet is used (default: "./.troupe")`,
      parseDirectory,
    )
    .addOption(new Option('--fleet <file>', "Path to this machine's fleet file").conflicts('data'))
    .option(
      '--timeout <seconds>',
      'Leave out what has not been collected by then, e.g. 90 or 5m',
      secondsParser(TIMEOUT_SECONDS_MAX),
      TIMEOUT_SECONDS,
    )
    .addHelpText('after', examples('support-bundle', ['', '--data /var/lib/troupe /tmp/report.tar.gz']))
    .action(async (file, options) => (await import('./main.js')).writeSupportBundle(file, options));
}
