/** Parses a command line and runs its command. */
import type { Command } from 'commander';
import { stderr } from '../server/process/terminal.js';
import { shownName } from './command-names.js';
import { createProgram } from './create-program.js';
import { flagsTakenByNpm } from './flags-taken-by-npm.js';
import { warnAboutRepeatedFlags } from './flags/repeated-flags.js';
import { adviceForGuess } from './guessed-commands.js';
import { prepareHelp } from './prepare-help.js';

/** `word` is the name of the command's definition, and `typed` the word that selected it, if any. */
export async function runCommand(word: string, typed: string | undefined, rest: readonly string[]): Promise<void> {
  const program = await commandFor(word, typed, rest[0]);
  const args = typed === undefined ? [] : [word, ...rest];
  // The arguments of `test-cluster` include those of another program.
  const hasConfig = args[0] !== 'test-cluster' && args.some((word) => /^--config(=|$)/.test(word));
  const expanded = hasConfig ? (await import('./config-file.js')).expandConfigFile(program, args) : args;
  // The parent of a detached start has printed the warnings.
  if (!process.connected) warnAboutRepeatedFlags(program, (line) => stderr.line(line));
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
  throw new Error((await import('./unknown-command.js')).describeUnknownCommand(word, names.map(shownName), next));
}
