/** Defines `troupe chaos`. */
import { type Command, InvalidArgumentError } from 'commander';
import { experimentRecordLimits } from '../../../schemas/chaos/experiment-record.js';
import { examples } from '../../../server/process/command-line.js';
import { exampleDisplayPath } from '../../../server/process/installation.js';
import { withOperatorFlags, parseJsonFormat } from '../../flags/shared-flags.js';
import {
  type FaultFlag,
  type FaultSyntax,
  faultTable,
  type FaultVerb,
  faultVerbs,
} from '../../../chaos/fault-table.js';
import { addOperatorTest } from './operator/operator-command.js';
import { addRehearse } from './rehearse/rehearse-commands.js';
import { acceptValue } from '../../../chaos/step-words.js';

export function addChaos(program: Command): void {
  const chaos = program
    .command('chaos')
    .helpCommand('help [command]', 'Show the help of a command')
    .description('Kill actors and pods, inject other faults, and run chaos experiments')
    .addHelpText(
      'after',
      `\nFaults in pods and kills of actors work in any cluster. The others need one that was\ncreated with --allow-chaos, or with \`troupe up --hosts N\`.\nA step of an experiment is the text of a fault's command.\n${examples(
        'chaos',
        [
          'rehearse weakest',
          'kill actor auctioneer/main',
          'kill pod -l app=hello',
          'isolate deployment/hello --one --for 30s',
          `run ${exampleDisplayPath('experiment.yaml')}`,
          'power-off node/node-1 --for 30s',
          'drop changes.pods --rate 0.2 --for 30s --bus nats://127.0.0.1:4222',
        ],
      )}`,
    );
  addRehearse(chaos, parseSeed);
  addOperatorTest(chaos);
  for (const verb of faultVerbs) addFault(chaos, verb);
  withOperatorFlags(chaos.command('run'))
    .description('Run an experiment or a fault plan, check the steady state and invariants, and print a report')
    .argument('[file]', 'YAML file with faults and steady-state checks (see docs/chaos/experiments.md)')
    .option('--plan <file>', 'The same as the argument')
    .option('--seed <number>', "Random seed, to repeat a run (default: the plan's seed, or a random one)", parseSeed)
    .option(
      '--keep-records <number>',
      "Keep this many of the namespace's experiments for the dashboard, and delete older ones; 0 records and deletes nothing",
      parseRecordCount,
      experimentRecordLimits.recordsDefault,
    )
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText(
      'after',
      '\nExits with code 0 if the run passed, 1 if it failed, 2 if the steady state did not hold\nbefore the first fault, and 130 if an experiment was interrupted.\n',
    )
    .action(async (file, options) => (await import('./run.js')).run(file, options));
  withOperatorFlags(chaos.command('calm').alias('stop'))
    .description('End the active faults of pods, nodes, sites and messages')
    .option('-n, --namespace <name>', "End only the faults in this namespace's pods")
    .action(async (options) => (await import('./active-faults.js')).calm(options));
  withOperatorFlags(chaos.command('status'))
    .description('List the active faults, and the processes that accept faults')
    .option('-n, --namespace <name>', "List only the faults in this namespace's pods")
    .action(async (options) => (await import('./active-faults.js')).status(options));
}

function addFault(chaos: Command, verb: FaultVerb): void {
  const syntax: FaultSyntax = faultTable[verb];
  const command = withOperatorFlags(chaos.command(verb)).description(syntax.help);
  for (const [usage, help] of syntax.words) command.argument(usage, help);
  for (const flag of syntax.flags) addFlag(command, flag);
  command.addHelpText(
    'after',
    examples(
      'chaos',
      syntax.examples.map((example) => `${verb} ${example}`),
    ),
  );
  command.action(async () => {
    const flags = Object.fromEntries(syntax.flags.map(({ name }) => [name, command.getOptionValue(name)?.toString()]));
    await (await import('./main.js')).act({ verb, words: command.args, flags }, command.opts());
  });
}

function addFlag(command: Command, flag: FaultFlag): void {
  const { name, short, value, help, byDefault } = flag;
  const names = short ? `-${short}, --${name}` : `--${name}`;
  // Commander keeps the `=` of `-n=shop`, which kubectl drops.
  const accept = (text: string, earlier?: string) => acceptValue(flag, short ? text.replace(/^=/, '') : text, earlier);
  if (!value) command.option(names, help);
  else command.option(`${names} <${value}>`, help, accept, byDefault);
}

function parseRecordCount(text: string): number {
  const { recordsMax } = experimentRecordLimits;
  if (/^\d+$/.test(text) && Number(text) <= recordsMax) return Number(text);
  throw new InvalidArgumentError(`Must be an integer from 0 to ${recordsMax}.`);
}

function parseSeed(text: string): number {
  const seed = Number(text);
  if (!Number.isSafeInteger(seed) || seed < 0) throw new InvalidArgumentError('Must be a non-negative integer.');
  return seed;
}
