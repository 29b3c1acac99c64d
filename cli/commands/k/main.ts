/** `troupe k`: a small client for machines without kubectl. Its output and messages follow kubectl's. */
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { withHelpLayout } from '../../help-layout.js';
import { commandStart, commandText } from '../../../server/process/command-line.js';
import { helpAsFlag } from '../../help-word.js';
import { exampleDisplayPath } from '../../../server/process/installation.js';
import type { ApplyOptions } from './apply.js';
import { normalizeArgs, checkCommand } from './command-words.js';
import type { CreateOptions } from './create.js';
import type { DeleteOptions } from './delete.js';
import type { ExecOptions } from './exec.js';
import type { GetOptions } from './get.js';
import type { LogsOptions } from './logs.js';
import { checkNpmFlags } from './npm-flags.js';
import type { RolloutOptions } from './rollout.js';
import type { CommonOptions, Session } from '../../../client/session.js';
import type { WaitOptions } from './wait.js';

type Work<O> = (session: Session, args: readonly string[], options: O) => Promise<number>;

/** Runs one command line and returns the exit code. Errors are printed as one line. */
export async function k(args: readonly string[]): Promise<number> {
  process.stdout.on('error', ignoreClosedPipe);
  let code = 0;
  const program = programOf((result) => {
    code = result;
  });
  try {
    const words = normalizeArgs(helpAsFlag(args));
    const names = program.commands.map((command) => command.name());
    const unknown = checkCommand(words, names);
    if (unknown) throw new Error(unknown);
    const chosen = program.commands.find((command) => command.name() === words[0]);
    const lost = checkNpmFlags(chosen, process.env);
    if (lost) throw new Error(lost);
    await program.parseAsync(words, { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    process.stderr.write(`${messageOf(error as Error)}\n`);
    return 1;
  }
  return code;
}

/** Builds the command parser. `finish` receives the exit code of the command that ran. */
export function programOf(finish: (code: number) => void): Command {
  const program = withHelpLayout(new Command(commandStart('k')))
    .description('A small client for a Kubernetes cluster. Reads ./.troupe/admin.kubeconfig, or KUBECONFIG.')
    .helpCommand(false)
    .exitOverride();
  const command = <O>(usage: string, description: string, lines: readonly string[], work: Work<O>) =>
    program
      .command(usage)
      .description(description)
      .option('-n, --namespace <name>', 'the namespace')
      .option('--kubeconfig <file>', 'the kubeconfig (default: KUBECONFIG, else the data folder has one)')
      .option('--data <dir>', 'the data folder whose kubeconfig is meant (default: ./.troupe)')
      .addHelpText('after', `\nExamples:\n${lines.map((line) => `  ${commandText('k', line)}`).join('\n')}\n`)
      .action(async (...given: unknown[]) => {
        const words = given
          .slice(0, -2)
          .flat()
          .filter((word) => word !== undefined) as string[];
        finish(await inSession(words, given.at(-2) as O & CommonOptions, work));
      });
  addReading(command);
  addWriting(command);
  addContainers(command);
  return program;
}

type AddCommand = <O>(usage: string, description: string, lines: readonly string[], work: Work<O>) => Command;

async function inSession<O>(args: readonly string[], options: O & CommonOptions, work: Work<O>): Promise<number> {
  const session = await (await import('../../../client/session.js')).openSession(options);
  try {
    return await work(session, args, options);
  } finally {
    session.client.close();
  }
}

function addReading(command: AddCommand): void {
  command(
    'get <what...>',
    'Shows objects as a table, YAML, JSON or names.',
    ['get pods -A', 'get deploy,pods -o wide', 'get pod/web-0 -o yaml', 'get pods -l app=hello -w'],
    async (session, args, options: GetOptions) => (await import('./get.js')).get(session, args, options),
  )
    .option('-A, --all-namespaces', 'in all namespaces')
    .addOption(new Option('-o, --output <format>', 'how').choices(['wide', 'yaml', 'json', 'name']))
    .option('-w, --watch', 'then shows each change')
    .option('-l, --selector <selector>', 'by labels: app=hello,tier!=db')
    .option('--field-selector <selector>', 'by fields: status.phase=Running');
  command(
    'describe <what...>',
    'Tells what is known of objects, with their conditions, containers and events.',
    ['describe pod web-0', 'describe deploy/hello', 'describe node'],
    async (session, args, options: { selector?: string }) =>
      (await import('./describe.js')).describe(session, args, options),
  ).option('-l, --selector <selector>', 'by labels');
  command(
    'rollout <subcommand> <what...>',
    'Follows a rollout until it is done (status), or begins one: restart, or undo, which goes back to what history shows.',
    ['rollout status deployment/hello', 'rollout restart ds/logs', 'rollout undo sts/db --to-revision=2'],
    async (session, [subcommand, ...args], options: RolloutOptions) =>
      (await import('./rollout.js')).rollout(session, subcommand!, args, options),
  )
    .option('--no-watch', 'with status: tells the state once')
    .option('--to-revision <number>', 'with undo: to this one, not to the last', wholeNumber, 0);
  command(
    'wait <what...>',
    'Waits until objects have a condition, or are gone.',
    ['wait job/test --for=condition=Complete --timeout=5m', 'wait pods -l app=hello --for=delete'],
    async (session, args, options: WaitOptions) => (await import('./wait.js')).wait(session, args, options),
  )
    .requiredOption('--for <what>', 'condition=Ready, condition=Ready=False or delete')
    .option('--timeout <duration>', 'for how long at most', '30s')
    .option('-l, --selector <selector>', 'by labels')
    .option('--all', 'all of the type in the namespace');
}

function addWriting(command: AddCommand): void {
  command(
    'apply',
    'Creates or changes objects so that they are as files say.',
    [`apply -f ${exampleDisplayPath('hello.yaml')}`, 'apply -f folder/', 'apply -f - < web.yaml'],
    async (session, _args, options: ApplyOptions) => (await import('./apply.js')).apply(session, options),
  )
    .requiredOption('-f, --filename <file...>', 'YAML or JSON file, folder, or - for stdin')
    .addOption(new Option('--dry-run <where>', 'only checks').choices(['server']));
  command(
    'create [what...]',
    'Makes new objects from files, or a Job from an image or a CronJob.',
    ['create -f pod.yaml', 'create job now --from=cronjob/nightly', 'create job try --image=busybox:1 -- date'],
    async (session, args, options: CreateOptions) => (await import('./create.js')).create(session, args, options),
  )
    .option('-f, --filename <file...>', 'YAML or JSON file, folder, or - for stdin')
    .option('--image <image>', 'what the Job runs')
    .option('--from <cronjob>', 'whose Job it is: cronjob/nightly');
  command(
    'delete [what...]',
    'Deletes objects and waits until they are gone.',
    [
      'delete pod web-0',
      `delete -f ${exampleDisplayPath('hello.yaml')}`,
      'delete pods -l app=hello',
      'delete pods --all --force',
    ],
    async (session, args, options: DeleteOptions) => (await import('./delete.js')).remove(session, args, options),
  )
    .option('-f, --filename <file...>', 'what the file names')
    .option('-l, --selector <selector>', 'by labels')
    .option('--all', 'all of the type in the namespace')
    .option('--force', 'at once, without grace', false)
    .option('--grace-period <seconds>', 'how long containers may take to end', wholeNumber)
    .addOption(
      new Option('--cascade <how>', 'what becomes of what it owns').choices(['background', 'foreground', 'orphan']),
    )
    .option('--ignore-not-found', 'what is gone already is no error')
    .option('--no-wait', "doesn't wait until they are gone");
  command(
    'scale <what...>',
    'Sets how many replicas there are.',
    ['scale deployment/hello --replicas=5', 'scale deployment hello --replicas=0'],
    async (session, args, { replicas }: { replicas: number }) =>
      (await import('./scale.js')).scale(session, args, replicas),
  ).requiredOption('--replicas <count>', 'how many', wholeNumber);
}

function addContainers(command: AddCommand): void {
  command(
    'logs [pod]',
    'Prints what containers wrote.',
    ['logs web-0', 'logs -f deployment/hello', 'logs web-0 -c sidecar --tail=20', 'logs web-0 -p'],
    async (session, [pod], options: LogsOptions) => (await import('./logs.js')).logs(session, pod, options),
  )
    .option('-c, --container <name>', 'which container')
    .option('-f, --follow', 'and what comes')
    .option('-p, --previous', 'of the container before the last restart')
    .option('--tail <lines>', 'only the last lines', Number)
    .option('--since <seconds>', 'only of the last time; also 90s, 10m')
    .option('--timestamps', 'with times')
    .option('-l, --selector <selector>', 'of all pods with these labels');
  command(
    'exec <pod> <command...>',
    'Runs a command in a container.',
    ['exec -it hello-abc -- sh', 'exec deploy/hello -- ls /www'],
    async (session, [pod, ...words], options: ExecOptions) =>
      (await import('./exec.js')).exec(session, pod!, words, options),
  )
    .option('-c, --container <name>', 'which container')
    .option('-i, --stdin', 'passes our input to it')
    .option('-t, --tty', 'with a terminal');
}

function wholeNumber(text: string): number {
  const number = Number(text);
  if (!Number.isInteger(number) || number < 0) throw new InvalidArgumentError('It is a whole number.');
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
