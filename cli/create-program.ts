import { Command } from 'commander';
import { troupeVersion } from '../server/process/version.js';
import { COMMAND_DEFINITIONS } from './command-definitions.js';
import { addOtherNames } from './command-names.js';
import { withHelpLayout } from './help-layout.js';

/**
 * The flags after these words are not Troupe's own: `backup` would take those of its subcommands, `-v` would print the
 * version in `stack rm -v`, and `test-cluster` passes them to the user's command.
 */
const WITH_POSITIONAL_OPTIONS: readonly string[] = ['backup', 'stack', 'test-cluster'];

/** Builds the parser of a command line whose first word is `word`. It may lack the other commands. */
export async function createProgram(word: string): Promise<Command> {
  const program = withHelpLayout(new Command('troupe'))
    .description('A container orchestrator that implements the Kubernetes API')
    .version(troupeVersion, '-v, --version', 'Print the version')
    .helpCommand(false);
  const define = (await COMMAND_DEFINITIONS.get(word)?.()) ?? (await import('./all-commands.js')).addAllCommands;
  if (WITH_POSITIONAL_OPTIONS.includes(word)) program.enablePositionalOptions();
  define(program);
  if (word === 'test-cluster') program.commands[0]!.passThroughOptions();
  addOtherNames(program);
  return program;
}
