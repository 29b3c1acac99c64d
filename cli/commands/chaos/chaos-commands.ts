/** Defines `troupe chaos`. */
import { type Command, InvalidArgumentError } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { exampleDisplayPath } from '../../../server/process/installation.js';
import { withOperatorFlags, parseJsonFormat } from '../../flags/shared-flags.js';
import { addRehearse } from './rehearse/rehearse-commands.js';

export function addChaos(program: Command): void {
  const chaos = program
    .command('chaos')
    .helpCommand('help [command]', 'Show the help of a command')
    .description('Kill actors and pods, inject other faults, and run chaos experiments')
    .addHelpText(
      'after',
      `\nPods and actors can be killed in any cluster.\nOther faults need one that was created with --allow-chaos.\n${examples(
        'chaos',
        [
          'rehearse weakest',
          'kill actor auctioneer/main',
          'kill pod app=hello',
          `run --plan ${exampleDisplayPath('experiment.yaml')}`,
          "kill shard 'pods#*'",
          'drop changes.pods --rate 0.2 --for 30s --bus nats://127.0.0.1:4222',
        ],
      )}`,
    );
  addRehearse(chaos, parseSeed);
  withOperatorFlags(chaos.command('kill'))
    .description("Kill a pod or an actor, revoke a shard's ownership, or kill a process with SIGKILL")
    .argument('<what>', 'One of pod, actor, shard, host, gateway or agent')
    .argument('<selector>', 'Name or address; with a * wildcard, or labels for pods, one match is picked at random')
    .action(async (what, selector, options) => {
      const [{ parseKill }, { act }] = [await import('./actions.js'), await import('./main.js')];
      await act(parseKill(what, selector), options);
    });
  withOperatorFlags(chaos.command('pause'))
    .description('Pause a process with SIGSTOP for a given time')
    .argument('<what>', 'One of host, gateway or agent')
    .argument('<selector>', 'Process name; with a * wildcard, one match is picked at random')
    .requiredOption('--for <duration>', 'Length of the pause, e.g. 10s or 2m')
    .action(async (what, selector, options) => {
      const [{ parsePause }, { act }] = [await import('./actions.js'), await import('./main.js')];
      await act(parsePause(what, selector, options.for), options);
    });
  for (const effect of ['drop', 'delay', 'duplicate'] as const) addBusFault(chaos, effect);
  withOperatorFlags(chaos.command('run'))
    .description('Run an experiment or a fault plan, check the steady state and invariants, and print a report')
    .requiredOption('--plan <file>', 'YAML file with faults and steady-state checks (see docs/chaos/experiments.md)')
    .option('--seed <number>', "Random seed, to repeat a run (default: the plan's seed, or a random one)", parseSeed)
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText(
      'after',
      '\nExits with code 0 if the run passed, 1 if it failed, 2 if the steady state did not hold\nbefore the first fault, and 130 if an experiment was interrupted.\n',
    )
    .action(async (options) => (await import('./run.js')).run(options));
  withOperatorFlags(chaos.command('calm').alias('stop'))
    .description('Stop all active bus faults')
    .action(async (options) => (await import('./main.js')).calm(options));
  withOperatorFlags(chaos.command('status'))
    .description('List the processes that accept faults, and the active faults')
    .action(async (options) => (await import('./main.js')).status(options));
}

function addBusFault(chaos: Command, effect: 'drop' | 'delay' | 'duplicate'): void {
  const verbs = { drop: 'Drop', delay: 'Delay', duplicate: 'Duplicate' };
  const command = withOperatorFlags(chaos.command(effect))
    .description(`${verbs[effect]} messages on a bus subject, in every process`)
    .argument('<subject>', 'NATS subject, e.g. ask.pods.3, ask.>, changes.pods, heads, hosts, up.*.ask or >')
    .option('--rate <rate>', 'Fraction of messages affected, from 0 to 1', '1')
    .requiredOption('--for <duration>', 'Length of the fault, e.g. 10s or 2m');
  if (effect === 'delay')
    command.option('--by <duration>', 'Maximum delay; each message is delayed by a random time up to this', '200ms');
  command.action(async (subject, options) => {
    const [{ parseBusFault }, { act }] = [await import('./actions.js'), await import('./main.js')];
    await act(parseBusFault(effect, subject, options), options);
  });
}

function parseSeed(text: string): number {
  const seed = Number(text);
  if (!Number.isSafeInteger(seed) || seed < 0) throw new InvalidArgumentError('Must be a non-negative integer.');
  return seed;
}
