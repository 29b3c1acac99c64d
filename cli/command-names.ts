/** The names under which commands are shown, and other words that select them. */
import type { Command } from 'commander';

/** Installed systemd units, and the rollouts of 0.3.0, call these commands by the names of their definitions. */
const SHOWN_NAMES: ReadonlyMap<string, string> = new Map([
  ['node', 'node-agent'],
  ['run', 'supervisor'],
]);

const DEFINED_NAMES: ReadonlyMap<string, string> = new Map([
  ...Array.from(SHOWN_NAMES, ([defined, shown]) => [shown, defined] as const),
  ['compose', 'stack'],
  ['stacks', 'stack'],
  ['backups', 'backup'],
  ['site', 'sites'],
]);

/** Takes the name of a top-level command's definition. */
export const shownName = (name: string): string => SHOWN_NAMES.get(name) ?? name;

/** Returns the name of the definition that a command line's first word selects. */
export const definedName = (word: string): string => DEFINED_NAMES.get(word) ?? word;

/** Lets completion and suggestions know the other words. Call after adding the commands. */
export function addOtherNames(program: Command): void {
  for (const [word, name] of DEFINED_NAMES) {
    const command = program.commands.find((one) => one.name() === name);
    if (command && !command.aliases().includes(word)) command.alias(word);
  }
}
