/** Arranges the help that a command line may ask for. */
import type { Command } from 'commander';
import { HELP_ALL, showCommandNames, withHelpGroups } from './help-layout.js';
import { shortenHelp } from './short-help.js';

/** Call after adding the subcommands. */
export function prepareHelp(program: Command, args: readonly string[]): Command {
  showCommandNames(withHelpGroups(program));
  if (!args.includes(HELP_ALL)) shortenHelp(program);
  return program;
}
