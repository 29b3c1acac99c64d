/** Generates the command reference from the `--help-all` output of every command. */
import path from 'node:path';
import type { Command } from 'commander';
import { shownName } from '../../../../cli/command-names.js';
import { createClientCommand } from '../../../../cli/commands/k/main.js';
import { createProgram } from '../../../../cli/create-program.js';
import { prepareHelp } from '../../../../cli/prepare-help.js';
import { root } from '../../../harness/source-rules.js';
import { sectionOf } from './command-section.js';

export const cliPageFile = path.join(root, 'docs', 'reference', 'cli.md');

const INTRODUCTION = `# Commands and flags

\`npm run docs:cli\` generates this page from \`--help-all\`, which every command takes. A flag that several
commands share is described once, and the others link to it.
`;

type Help = readonly [command: string, text: string];

export function cliPage(helps: readonly Help[]): string {
  const owners = new Map<string, string>();
  return INTRODUCTION + helps.map(([command, text]) => sectionOf(command, text, owners)).join('');
}

/** What `flag` prints for each command. A process for each would take minutes in all. */
export async function readHelps(flag = '--help-all'): Promise<Help[]> {
  const program = prepareHelp(await createProgram(flag), [flag]);
  const client = createClientCommand(() => {});
  const commands = program.commands.toSorted((a, b) => positionIn(program, a) - positionIn(program, b));
  return [
    ['troupe', printedHelp(program)],
    ...commands.flatMap((command) =>
      helpsBelow(command.name() === 'k' ? client : command, `troupe ${shownName(command.name())}`),
    ),
  ];
}

const positionIn = (program: Command, command: Command): number =>
  program.createHelp().visibleCommands(program).indexOf(command);

function helpsBelow(command: Command, line: string): Help[] {
  const visible = command.createHelp().visibleCommands(command);
  const inner = command.commands.filter((one) => visible.includes(one));
  return [[line, printedHelp(command)], ...inner.flatMap((one) => helpsBelow(one, `${line} ${one.name()}`))];
}

function printedHelp(command: Command): string {
  let text = '';
  command.configureOutput({ writeOut: (part) => (text += part), getOutHelpWidth: () => 100 }).outputHelp();
  return text;
}
