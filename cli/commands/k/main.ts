/** `troupe k`: a small client for machines without kubectl. Its output and messages follow kubectl's. */
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import type { ExecOptions } from '../../cluster/exec-in-pod.js';
import { warnAboutRepeatedFlags } from '../../flags/repeated-flags.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { withHelpLayout } from '../../help-layout.js';
import { commandStart, commandText } from '../../../server/process/command-line.js';
import { helpAsFlag } from '../../help-word.js';
import { exampleDisplayPath } from '../../../server/process/installation.js';
import type { ApplyOptions } from '../../cluster/apply-files.js';
import { normalizeArgs, checkCommand } from './command-words.js';
import type { CreateOptions } from './create.js';
import type { DeleteOptions } from './delete.js';
import type { GetOptions } from './get.js';
import type { LogsOptions } from './logs.js';
import { checkNpmFlags } from '../../flags/npm-flags.js';
import type { RolloutOptions } from './rollout.js';
import type { CommonOptions, Session } from '../../../client/session.js';
import type { WaitOptions } from './wait.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

type Work<O> = (session: Session, args: readonly string[], options: O) => Promise<number>;

/** Runs one command line and returns the exit code. Errors are printed as one line. */
export async function k(args: readonly string[]): Promise<number> {
  process.stdout.on('error', ignoreClosedPipe);
  let code = 0;
  const program = createClientCommand((result) => {
    code = result;
  });
  try {
    const argv = normalizeArgs(helpAsFlag(args));
    const names = program.commands.map((command) => command.name());
    const unknown = checkCommand(argv, names);
    if (unknown) throw new Error(unknown);
    const chosen = program.commands.find((command) => command.name() === argv[0]);
    const lost = checkNpmFlags(chosen, process.env);
    if (lost) throw new Error(lost);
    await warnAboutRepeatedFlags(program, (line) => stderr.line(line)).parseAsync(argv, { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    stderr.message(messageOf(error as Error));
    return 1;
  }
  return code;
}

/** Builds the command parser. `finish` receives the exit code of the command that ran. */
export function createClientCommand(finish: (code: number) => void): Command {
  const program = withHelpLayout(new Command(commandStart('k')))
    .description('Built-in client with a subset of kubectl. Uses KUBECONFIG, the nearest .troupe or the fleet')
    .helpCommand(false)
    .exitOverride();
  const command = <O>(usage: string, description: string, lines: readonly string[], work: Work<O>) =>
    withCluster(program.command(usage))
      .description(description)
      .option('-n, --namespace <name>', 'Namespace of the objects')
      .addHelpText('after', `\nExamples:\n${lines.map((line) => `  ${commandText('k', line)}`).join('\n')}\n`)
      .action(async (...given: unknown[]) => {
        const argv = given
          .slice(0, -2)
          .flat()
          .filter((word) => word !== undefined) as string[];
        finish(await inSession(argv, given.at(-2) as O & CommonOptions, work));
      });
  addReading(command);
  addWriting(command);
  addContainers(command);
  return program;
}

type AddCommand = <O>(usage: string, description: string, lines: readonly string[], work: Work<O>) => Command;

async function inSession<O>(args: readonly string[], options: O & CommonOptions, work: Work<O>): Promise<number> {
  const session = await (await import('../../../client/session.js')).openSession(options, (line) => stdout.line(line));
  try {
    return await work(session, args, options);
  } finally {
    session.client.close();
  }
}

function addReading(command: AddCommand): void {
  command(
    'get <what...>',
    'Show objects as a table, YAML, JSON or names',
    ['get pods -A', 'get deploy,pods -o wide', 'get pod/web-0 -o yaml', 'get pods -l app=hello -w'],
    async (session, args, options: GetOptions) => (await import('./get.js')).get(session, args, options),
  )
    .option('-A, --all-namespaces', 'List objects in all namespaces')
    .addOption(new Option('-o, --output <format>', 'how').choices(['wide', 'yaml', 'json', 'name']))
    .option('-w, --watch', 'Watch for changes after listing')
    .option('--watch-only', 'Watch for changes without listing first')
    .option('-l, --selector <selector>', 'Label selector, e.g. app=hello,tier!=db')
    .option('--field-selector <selector>', 'Field selector, e.g. status.phase=Running');
  command(
    'describe <what...>',
    'Show the details of objects, with their conditions, containers and events',
    ['describe pod web-0', 'describe deploy/hello', 'describe node'],
    async (session, args, options: { selector?: string }) =>
      (await import('./describe.js')).describe(session, args, options),
  ).option('-l, --selector <selector>', 'Label selector');
  command(
    'rollout <subcommand> <what...>',
    'Manage a rollout: status, history, restart, undo, pause or resume',
    ['rollout status deployment/hello', 'rollout restart ds/logs', 'rollout undo sts/db --to-revision=2'],
    async (session, [subcommand, ...args], options: RolloutOptions) =>
      (await import('./rollout.js')).rollout(session, subcommand!, args, options),
  )
    .option('--no-watch', 'With status: print the current state without waiting')
    .option('--timeout <duration>', 'With status: maximum time to wait; 0s or none waits without end')
    .option(
      '--to-revision <number>',
      'With undo: the revision to roll back to, instead of the previous one',
      wholeNumber,
      0,
    );
  command(
    'wait <what...>',
    'Wait until objects have a condition or are deleted',
    ['wait job/test --for=condition=Complete --timeout=5m', 'wait pods -l app=hello --for=delete'],
    async (session, args, options: WaitOptions) => (await import('./wait.js')).wait(session, args, options),
  )
    .requiredOption('--for <what>', 'condition=Ready, condition=Ready=False or delete')
    .option('--timeout <duration>', 'Maximum time to wait', '30s')
    .option('-l, --selector <selector>', 'Label selector')
    .option('--all', 'Select all objects of the type in the namespace');
}

function addWriting(command: AddCommand): void {
  command(
    'apply',
    'Create or update objects from manifests',
    [`apply -f ${exampleDisplayPath('hello.yaml')}`, 'apply -f manifests/', 'apply -f - < web.yaml'],
    async (session, _args, options: ApplyOptions) =>
      (await import('../../cluster/apply-files.js')).apply(session, options),
  )
    .requiredOption('-f, --filename <file...>', 'YAML or JSON file, directory, or - for stdin')
    .addOption(new Option('--dry-run <where>', 'Validate without changing anything').choices(['server']));
  command(
    'create [what...]',
    'Create objects from manifests, or a Job from an image or a CronJob',
    ['create -f pod.yaml', 'create job now --from=cronjob/nightly', 'create job try --image=busybox:1 -- date'],
    async (session, args, options: CreateOptions) => (await import('./create.js')).create(session, args, options),
  )
    .option('-f, --filename <file...>', 'YAML or JSON file, directory, or - for stdin')
    .option('--image <image>', 'Image that the Job runs')
    .option('--from <cronjob>', 'CronJob to create the Job from, e.g. cronjob/nightly');
  command(
    'delete [what...]',
    'Delete objects and wait until they are gone',
    [
      'delete pod web-0',
      `delete -f ${exampleDisplayPath('hello.yaml')}`,
      'delete pods -l app=hello',
      'delete pods --all --force',
    ],
    async (session, args, options: DeleteOptions) => (await import('./delete.js')).remove(session, args, options),
  )
    .option('-f, --filename <file...>', 'Delete the objects in these manifests')
    .option('-l, --selector <selector>', 'Label selector')
    .option('--all', 'Select all objects of the type in the namespace')
    .option('--force', 'Delete immediately, without graceful termination', false)
    .option('--grace-period <seconds>', 'Seconds that containers get to terminate', wholeNumber)
    .addOption(
      new Option('--cascade <how>', 'How to delete dependents, such as the pods of a Deployment').choices([
        'background',
        'foreground',
        'orphan',
      ]),
    )
    .option('--ignore-not-found', 'Succeed if an object does not exist')
    .option('--no-wait', 'Return without waiting for the deletion to finish');
  command(
    'scale <what...>',
    'Set the number of replicas',
    ['scale deployment/hello --replicas=5', 'scale deployment hello --replicas=0'],
    async (session, args, { replicas }: { replicas: number }) =>
      (await import('./scale.js')).scale(session, args, replicas),
  ).requiredOption('--replicas <count>', 'Number of replicas', wholeNumber);
}

function addContainers(command: AddCommand): void {
  command(
    'logs [pod]',
    "Print a container's logs",
    ['logs web-0', 'logs -f deployment/hello', 'logs web-0 -c sidecar --tail=20', 'logs web-0 -p'],
    async (session, [pod], options: LogsOptions) => (await import('./logs.js')).logs(session, pod, options),
  )
    .option('-c, --container <name>', 'Container name')
    .option('-f, --follow', 'Stream new log lines')
    .option('-p, --previous', "Print the logs of the container's previous instance")
    .option('--tail <lines>', 'Number of most recent lines to print', Number)
    .option('--since <seconds>', 'Print only recent lines, e.g. 90s or 10m')
    .option('--timestamps', 'Prefix each line with its timestamp')
    .option('-l, --selector <selector>', 'Label selector; prints the logs of all matching pods');
  command(
    'exec <pod> <command...>',
    'Run a command in a container',
    ['exec -it hello-abc -- sh', 'exec deploy/hello -- ls /www'],
    async (session, [pod, ...commandArgs], options: ExecOptions) =>
      (await import('./exec.js')).exec(session, pod!, commandArgs, options),
  )
    .option('-c, --container <name>', 'Container name')
    .option('-i, --stdin', 'Pass stdin to the container')
    .option('-t, --tty', 'Allocate a terminal');
}

function wholeNumber(text: string): number {
  const number = Number(text);
  if (!Number.isInteger(number) || number < 0) throw new InvalidArgumentError('Must be a non-negative integer.');
  return number;
}

/** Adds kubectl's `error:` prefix if it is missing. With TROUPE_DEBUG, returns the stack trace instead. */
function messageOf({ message, stack }: Error): string {
  if (process.env['TROUPE_DEBUG']) return stack ?? message;
  return /^error/i.test(message) ? message : `error: ${message}`;
}

/** Exits quietly on a broken pipe, as in `troupe k get pods | head`. */
function ignoreClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') process.exit(0);
  throw error;
}
