/** Defines `troupe extension`. */
import path from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { timeoutOption } from '../../flags/timeout-flag.js';
import { addTest } from './test-command.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

const REPLICAS_MAX = 10;

/** An extension's code may have left timers or connections open. The exit waits for the output and the error message. */
const exitSoon = () =>
  void setImmediate(() => void Promise.all([stdout.flush(), stderr.flush()]).then(() => process.exit()));

/** Relative to where the user typed the command, which under `npm run` is not the working directory. */
const userPath = async (name: string): Promise<string> =>
  path.resolve((await import('../../user-directory.js')).userDirectory(), name);

function parseReplicas(text: string): number {
  if (!/^[1-9]\d*$/.test(text) || Number(text) > REPLICAS_MAX)
    throw new InvalidArgumentError(`Use a number from 1 to ${REPLICAS_MAX}.`);
  return Number(text);
}

export function addExtension(program: Command): void {
  const extension = program
    .command('extension')
    .helpCommand(false)
    .description('Write, test and deploy operators, admission rules and scoring policies in TypeScript')
    .addHelpText(
      'after',
      examples('extension', ['new preview', 'test preview.ts', 'run preview.ts', 'deploy preview.ts']),
    );
  extension
    .command('new')
    .description('Write an example extension to NAME.ts, and a tsconfig.json if there is none')
    .argument('<name>', "The extension's name")
    .addOption(
      new Option('--type <type>', 'Type of extension')
        .choices(['operator', 'admission', 'scoring'])
        .default('operator'),
    )
    .addHelpText('after', examples('extension new', ['preview', 'require-owner --type admission']))
    .action(async (name, options) =>
      (await import('./new-extension.js')).createExtension(name, options, await userPath('.')),
    );
  addTest(extension, userPath);
  withCluster(extension.command('run'))
    .description("Run an extension in this terminal, with the kubeconfig's permissions")
    .argument('<file>', "The extension's file")
    .addHelpText('after', examples('extension run', ['preview.ts']))
    .action(async (file, options) =>
      (await import('./run-extension.js')).runExtension(await userPath(file), options).finally(exitSoon),
    );
  withCluster(extension.command('deploy'))
    .description(
      'Show the permissions that an extension needs, and install or update it. Pod settings that you omit are kept',
    )
    .argument('<file>', "The extension's file")
    .option('--yes', 'Do not ask for confirmation')
    .option('--force', 'Update the CRD even if existing objects would lose fields or be invalid')
    .addOption(
      new Option('--print', 'Write the manifests to stdout instead, for any Kubernetes cluster').conflicts([
        'kubeconfig',
        'context',
        'data',
        'timeout',
        'force',
      ]),
    )
    .option('--image <name>', 'An image with Node.js 26 (default: built on a single node, otherwise from Docker Hub)')
    .option('--replicas <count>', 'Number of pods (default: 2 for an admission rule, otherwise 1)', parseReplicas)
    .option('--memory <quantity>', 'Memory limit of each pod (default: 256Mi)')
    .option('--cpu <quantity>', 'CPU limit of each pod (default: 500m)')
    .addOption(timeoutOption())
    .addHelpText('after', examples('extension deploy', ['preview.ts', 'preview.ts --print > preview.yaml']))
    .action(async (file, options) =>
      (await import('./deploy-extension.js')).deployExtension(await userPath(file), options).finally(exitSoon),
    );
  withCluster(extension.command('remove'))
    .alias('rm')
    .description('Remove an extension from a cluster. Its CRD, its objects and their children are kept')
    .argument('<name>', "The extension's name")
    .option('--purge', 'First delete its CRD, and with it all its objects and their children')
    .option('--force', "Remove its finalizer from all objects, without running the extension's cleanup")
    .option('--yes', 'With --purge, do not ask for confirmation')
    .addOption(timeoutOption())
    .addHelpText('after', examples('extension remove', ['preview', 'preview --purge']))
    .action(async (name, options) => (await import('./remove-extension.js')).removeExtension(name, options));
}
