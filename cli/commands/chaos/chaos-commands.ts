/** Defines `troupe chaos`. */
import { type Command, InvalidArgumentError } from 'commander';
import { examples } from '../../../server/process/command-line.js';
import { shownExample } from '../../../server/process/installation.js';
import { asOperator, jsonOnly } from '../../flags/shared-flags.js';

export function addChaos(program: Command): void {
  const chaos = program
    .command('chaos')
    .description('Makes faults on purpose in a live cluster that was founded with --allow-chaos.')
    .addHelpText(
      'after',
      examples('chaos', [
        'kill host host-2 --bus nats://127.0.0.1:4222',
        "kill shard 'pods#*' --bus nats://127.0.0.1:4222",
        'drop changes.pods --rate 0.2 --for 30s --bus nats://127.0.0.1:4222',
        `run --plan ${shownExample('chaos.yaml')} --bus nats://127.0.0.1:4222`,
      ]),
    );
  asOperator(chaos.command('kill'))
    .description('Kills an actor, a shard (its ownership), or a process by SIGKILL.')
    .argument('<what>', 'actor, shard, host, gateway or agent')
    .argument('<selector>', 'its name or address; with * in it, one of those that match, by chance')
    .action(async (what, selector, options) => {
      const [{ killOf }, { act }] = [await import('./actions.js'), await import('./main.js')];
      await act(killOf(what, selector), options);
    });
  asOperator(chaos.command('pause'))
    .description('Stops a process by SIGSTOP for a while.')
    .argument('<what>', 'host, gateway or agent')
    .argument('<selector>', 'its name; with * in it, one of those that match, by chance')
    .requiredOption('--for <duration>', 'how long: 10s, 2m')
    .action(async (what, selector, options) => {
      const [{ pauseOf }, { act }] = [await import('./actions.js'), await import('./main.js')];
      await act(pauseOf(what, selector, options.for), options);
    });
  for (const effect of ['drop', 'delay', 'duplicate'] as const) addBusFault(chaos, effect);
  asOperator(chaos.command('run'))
    .description('Runs a plan of faults beside a load of its own, checks what must hold, and reports.')
    .requiredOption('--plan <file>', 'YAML: steps, rates, or both (docs/operations.md)')
    .option(
      '--seed <number>',
      'repeats what chance decided in a run (default: the plan says it, or chance)',
      seedNumber,
    )
    .option('--kubeconfig <file>', 'of the API that the load writes to; or set KUBECONFIG')
    .option('-o, --output <format>', 'json', jsonOnly)
    .action(async (options) => (await import('./run.js')).run(options));
  asOperator(chaos.command('calm'))
    .description('Ends all faults of the bus.')
    .action(async (options) => (await import('./main.js')).calm(options));
  asOperator(chaos.command('status'))
    .description('Lists the processes that take faults, and which are on.')
    .action(async (options) => (await import('./main.js')).status(options));
}

function addBusFault(chaos: Command, effect: 'drop' | 'delay' | 'duplicate'): void {
  const verbs = { drop: 'Loses', delay: 'Holds back', duplicate: 'Doubles' };
  const command = asOperator(chaos.command(effect))
    .description(`${verbs[effect]} messages on a subject of the bus, in every process.`)
    .argument('<subject>', 'ask.pods.3, ask.>, changes.pods, heads, hosts, up.*.ask, > …')
    .option('--rate <rate>', 'of how many, from 0 to 1', '1')
    .requiredOption('--for <duration>', 'how long: 10s, 2m');
  if (effect === 'delay') command.option('--by <duration>', 'at most; the time of each is drawn', '200ms');
  command.action(async (subject, options) => {
    const [{ busFaultOf }, { act }] = [await import('./actions.js'), await import('./main.js')];
    await act(busFaultOf(effect, subject, options), options);
  });
}

function seedNumber(text: string): number {
  const seed = Number(text);
  if (!Number.isSafeInteger(seed) || seed < 0) throw new InvalidArgumentError('It is a whole number.');
  return seed;
}
