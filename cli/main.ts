/** The `troupe` entry point. Each command's code is loaded only when that command runs. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { Argument, Command, Option } from 'commander';
import { setGeneratedFolder } from '../schemas/openapi/load.js';
import { examples } from '../server/process/command-line.js';
import { addAccess } from './commands/access/access-commands.js';
import { addChaos } from './commands/chaos/chaos-commands.js';
import { addDoctor } from './commands/doctor/doctor-command.js';
import { addEdge } from './commands/edge/edge-command.js';
import { addCerts, addFleet } from './commands/fleet/fleet-commands.js';
import { addKeeper } from './commands/fleet/keeper-command.js';
import { addNetwork } from './commands/network/network-command.js';
import { addActors, addExplainPlacement } from './commands/operator-commands.js';
import { addRoles, addUp } from './commands/process-commands.js';
import { addUsers } from './commands/users/user-commands.js';
import { folderName, jsonOnly } from './flags/shared-flags.js';
import { useCompileCache } from './compile-cache.js';
import { flagsTakenByNpm } from './flags-taken-by-npm.js';
import { helpAsFlag } from './help-word.js';
import { outlivesItsReader } from './left-reader.js';
import { troupeVersion } from '../server/process/version.js';

const buildFolder = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');

await main(process.argv);

async function main(argv: readonly string[]): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) outlivesItsReader(stream);
  useCompileCache(buildFolder);
  setGeneratedFolder(path.join(buildFolder, 'schemas', 'openapi', 'generated'));
  const words = helpAsFlag(argv.slice(2));
  const [word = 'up', ...rest] = words;
  try {
    // The client parses its own arguments, because commander would consume the `--` in `exec POD -- COMMAND`.
    if (word === 'k' || word === 'kubectl') process.exitCode = await (await import('./commands/k/main.js')).k(rest);
    else await (await commandFor(word, rest[0])).parseAsync(words, { from: 'user' });
  } catch (error) {
    process.stderr.write(
      `troupe: ${process.env['TROUPE_DEBUG'] ? (error as Error).stack : (error as Error).message}\n`,
    );
    process.exitCode = 1;
  }
}

/** Throws for an unknown command, which commander would otherwise pass to `up` as an argument. */
async function commandFor(word: string, next?: string): Promise<Command> {
  const program = commandsFor(word);
  const chosen = word.startsWith('-') ? 'up' : word;
  const names = program.commands.flatMap((command) => [command.name(), ...command.aliases()]);
  const taken = flagsTakenByNpm(
    program.commands.find((command) => command.name() === chosen || command.aliases().includes(chosen)),
    process.env,
  );
  if (taken !== undefined) process.stderr.write(`troupe: ${taken}\n`);
  if (word.startsWith('-') || names.includes(word)) return program;
  throw new Error((await import('./commands/completion/unknown-command.js')).whyUnknown(word, names, next));
}

/** For `up`, the other commands are not defined: that would add 2% to the startup time. */
function commandsFor(word: string): Command {
  const program = new Command('troupe')
    .description('A container orchestrator that speaks the Kubernetes API.')
    .version(troupeVersion, '-v, --version')
    .helpCommand(false);
  addUp(program);
  if (word === 'up') return program;
  addDown(program);
  addStatus(program);
  addDoctor(program);
  addCerts(program);
  addFleet(program);
  addClient(program);
  addRoles(program);
  addKeeper(program);
  addRights(program);
  addUsers(program);
  addAccess(program);
  addActors(program);
  addExplainPlacement(program);
  addNetwork(program);
  addEdge(program);
  addChaos(program);
  addAboutTroupe(program);
  return program;
}

function addRights(program: Command): void {
  program
    .command('rights')
    .description(
      'Makes users, passwords and rights on NATS and Redis for the processes of a cluster; again, to add or remove some.',
    )
    .requiredOption(
      '--out <dir>',
      'where they are kept: one folder for a NATS and a Redis, whatever clusters they serve',
    )
    .option('--cluster <name>', 'which cluster', 'troupe')
    .option('--hosts <list>', 'names by commas, or how many: 3 makes host-1 to host-3')
    .option('--gateways <list>', 'likewise')
    .option('--nodes <list>', 'likewise; sim:50 is an agent of 50 simulated nodes')
    .option('--operators <list>', 'who may ask for what hosts run: names by commas (the first run makes admin)')
    .option('--remove <list>', 'who loses their rights: host.host-3,node.a')
    .option('--allow-chaos', 'operators may make faults on purpose')
    .option('--no-allow-chaos', 'they may not (any more)')
    .addHelpText(
      'after',
      examples('rights', [
        '--cluster prod --out /etc/troupe/rights --hosts 3 --gateways 2 --nodes a,b,c',
        '--cluster prod --out /etc/troupe/rights --nodes d --remove node.a',
      ]),
    )
    .action(async (options) => (await import('./commands/permissions/rights.js')).rights(options));
}

function addDown(program: Command): void {
  program
    .command('down')
    .description('Stops the cluster of the data folder and removes its containers and network.')
    .option('--data <dir>', 'the data folder', folderName, './.troupe')
    .option('--purge', 'deletes the data folder as well', false)
    .addOption(
      new Option('--keep-pods', 'ends Troupe alone: pods run on, and the next start takes them over').conflicts(
        'purge',
      ),
    )
    .option('--yes', 'deletes a running cluster without asking', false)
    .addHelpText('after', examples('down', ['', '--keep-pods', '--purge']))
    .action(async (options) => (await import('../server/lifecycle/down.js')).down(options));
}

function addStatus(program: Command): void {
  program
    .command('status')
    .description('Lists the clusters that run on this machine: folder, API, nodes, since when.')
    .option('--data <dir>', 'only the cluster of this folder')
    .option('-o, --output <format>', 'json', jsonOnly)
    .action(async (options) => (await import('./commands/status/main.js')).status(options));
}

function addClient(program: Command): void {
  program
    .command('k')
    .alias('kubectl')
    .description('A small client: get, describe, apply, create, delete, logs, exec, scale, wait, rollout status.')
    .argument('[args...]');
}

function addAboutTroupe(program: Command): void {
  program
    .command('completion')
    .description('Prints what makes a shell complete these commands.')
    .addArgument(new Argument('<shell>', 'whose').choices(['bash', 'zsh', 'fish']))
    .addHelpText('after', '\nExamples:\n  source <(troupe completion bash)\n  troupe completion fish | source\n')
    .action(async (shell) => (await import('./commands/completion/main.js')).completion(shell, program));
  program
    .command('version')
    .description('Prints the versions of Troupe, of the API that it serves, and of Node.')
    .action(async () => (await import('../server/process/version.js')).printVersions());
}
