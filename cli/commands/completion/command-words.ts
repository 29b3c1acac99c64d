/**
 * Derives the possible completions at each position from the command definitions, so that no command or flag is missed.
 */
import type { Command } from 'commander';

export interface Completion {
  readonly word: string;
  /** The first clause of its help text. */
  readonly description: string;
  /** Whether a value follows, as in `--data DIR`. */
  readonly takesValue: boolean;
}

export interface CompletionContext {
  /** The preceding commands, such as `chaos kill`. Empty at the first word. */
  readonly commands: string;
  readonly words: readonly Completion[];
}

/** Returns the completion context of a command and of each of its subcommands, outermost first. */
export function completionContextsOf(command: Command, commands = ''): CompletionContext[] {
  const here = { commands, words: [...subcommandsOf(command), ...choicesOf(command), ...flagsOf(command)] };
  const below = command.commands.flatMap((each) =>
    [each.name(), ...each.aliases()].flatMap((name) => completionContextsOf(each, `${commands} ${name}`.trim())),
  );
  return [here, ...below];
}

/** Returns the flags that take a value, across all commands. */
export function flagsWithValue(contexts: readonly CompletionContext[]): string[] {
  const flags = contexts.flatMap(({ words }) => words.filter(({ takesValue }) => takesValue));
  return [...new Set(flags.map(({ word }) => word))];
}

function subcommandsOf(command: Command): Completion[] {
  const visible = command.createHelp().visibleCommands(command);
  return command.commands
    .filter((each) => visible.includes(each))
    .flatMap((each) =>
      [each.name(), ...each.aliases()].map((word) => ({
        word,
        description: brief(each.description()),
        takesValue: false,
      })),
    );
}

function choicesOf({ registeredArguments }: Command): Completion[] {
  const choices = registeredArguments[0]?.argChoices ?? [];
  return choices.map((word) => ({ word, description: '', takesValue: false }));
}

function flagsOf(command: Command): Completion[] {
  return command.options.flatMap(({ long, description, required, optional }) =>
    long ? [{ word: long, description: brief(description), takesValue: required || optional }] : [],
  );
}

const brief = (text: string): string => text.split(/[.:;,(] ?/)[0]!.trim();
