import { Command } from 'commander';
import { troupeVersion } from '../server/process/version.js';
import { addUp } from './commands/process-commands.js';
import { withHelpLayout } from './help-layout.js';

/** Builds the parser of a command line whose first word is `word`. */
export async function createProgram(word: string): Promise<Command> {
  const program = withHelpLayout(new Command('troupe'))
    .description('A container orchestrator that implements the Kubernetes API')
    .version(troupeVersion, '-v, --version', 'Print the version')
    .helpCommand(false);
  addUp(program);
  if (word !== 'up') (await import('./other-commands.js')).addOtherCommands(program, word);
  return program;
}
