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
