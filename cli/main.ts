/** The `troupe` entry point. Each command's code is loaded only when that command runs. */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { setStartCommand } from '../client/start-command.js';
import { setWarningOutput } from '../client/warnings.js';
import { setGeneratedDirectory } from '../schemas/openapi/load.js';
import { commandLine } from '../server/process/command-line.js';
import { definedName, shownName } from './command-names.js';
import { useCompileCache } from './compile-cache.js';
import { createProgram } from './create-program.js';
import { flagsTakenByNpm } from './flags-taken-by-npm.js';
import { adviceForGuess } from './guessed-commands.js';
import { respectExplicitHeapLimits } from './heap-limit.js';
import { helpAsFlag } from './help-word.js';
import { handleOutputErrors } from './handle-output-errors.js';
import { prepareHelp } from './prepare-help.js';
import { resolveChunksDirectly } from './resolve-chunks.js';
import { stderr } from '../server/process/terminal.js';

const buildDirectory = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');

await main(process.argv);

async function main(argv: readonly string[]): Promise<void> {
  respectExplicitHeapLimits();
  const [typed, ...rest] = helpAsFlag(argv.slice(2));
  const word = definedName(typed ?? 'up');
  const args = typed === undefined ? [] : [word, ...rest];
  handleOutputErrors(word);
  resolveChunksDirectly(import.meta.url);
  useCompileCache(buildDirectory, word);
  setGeneratedDirectory(path.join(buildDirectory, 'schemas', 'openapi', 'generated'));
  setStartCommand(commandLine('up'));
  setWarningOutput((line) => stderr.line(line));
  try {
    // The client parses its own arguments, because commander would consume the `--` in `exec POD -- COMMAND`.
    if (word === 'k' || word === 'kubectl') process.exitCode = await (await import('./commands/k/main.js')).k(rest);
    else if (word === 'node-container')
      await (await import('./commands/node-container/main.js')).runInNodeContainer(rest);
    else if (word === 'helm' && !/^(-h|--help|--help-all)$/.test(rest[0] ?? ''))
      await (await import('./commands/helm/main.js')).runHelm(rest);
    else await run(await commandFor(word, typed, rest[0]), args);
  } catch (error) {
    stderr.message(`troupe: ${process.env['TROUPE_DEBUG'] ? (error as Error).stack : (error as Error).message}`);
    process.exitCode = 1;
  }
}

async function run(program: Command, args: readonly string[]): Promise<void> {
  // The arguments of `test-cluster` include those of another program.
  const hasConfig = args[0] !== 'test-cluster' && args.some((word) => /^--config(=|$)/.test(word));
  const expanded = hasConfig ? (await import('./config-file.js')).expandConfigFile(program, args) : args;
  await prepareHelp(program, args).parseAsync(expanded, { from: 'user' });
}

/** Throws for an unknown command, which commander would otherwise pass to `up` as an argument. */
async function commandFor(word: string, typed?: string, next?: string): Promise<Command> {
  const program = await createProgram(word);
  const chosen = word.startsWith('-') ? 'up' : word;
  const names = program.commands.flatMap((command) => [command.name(), ...command.aliases()]);
  const taken = flagsTakenByNpm(
    program.commands.find((command) => command.name() === chosen || command.aliases().includes(chosen)),
    process.env,
  );
  if (taken !== undefined) stderr.line(`troupe: ${taken}`);
  const advice = next === undefined ? undefined : adviceForGuess(typed ?? word, next);
  if (advice) throw new Error(advice);
  if (word.startsWith('-') || names.includes(word)) return program;
  throw new Error(
    (await import('./commands/completion/unknown-command.js')).describeUnknownCommand(word, names.map(shownName), next),
  );
}
