import test from 'ava';
import type { Command } from 'commander';
import { COMMAND_DEFINITIONS } from '../../../cli/command-definitions.js';
import { createProgram } from '../../../cli/create-program.js';

const allHelp = (command: Command): string[] => [command.helpInformation(), ...command.commands.flatMap(allHelp)];

test('a command that is defined alone is the same as among all commands', async (t) => {
  const whole = await createProgram('--help');
  for (const word of COMMAND_DEFINITIONS.keys()) {
    const helpIn = ({ commands }: Command) => allHelp(commands.find((command) => command.name() === word)!);
    const alone = await createProgram(word);
    t.deepEqual(helpIn(alone), helpIn(whole), word);
    t.true(alone.commands.length < whole.commands.length / 2, word);
  }
});

/** Commander gives a word that is no subcommand to the group's own arguments, or to those of its default command. */
function groupsThatTakeAnyWord(command: Command): string[] {
  const defaultName = (command as { _defaultCommandName?: string })._defaultCommandName;
  const receiver = command.commands.find((one) => one.name() === defaultName) ?? command;
  const takesAnyWord = command.commands.length > 0 && receiver.registeredArguments.some((one) => !one.argChoices);
  return [...(takesAnyWord ? [command.name()] : []), ...command.commands.flatMap(groupsThatTakeAnyWord)];
}

test('only `backup`, which checks the word, can take a mistyped subcommand for an argument', async (t) => {
  t.deepEqual(groupsThatTakeAnyWord(await createProgram('--help')), ['backup']);
});
