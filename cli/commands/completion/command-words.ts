/** What may be typed at each place of the command line, read from its definition, so that completion knows every command and flag that there is. */
import type { Command } from 'commander';

export interface Word {
  readonly word: string;
  /** The first sentence of its help. */
  readonly means: string;
  /** It stands before a value, `--data DIR`. */
  readonly takesValue: boolean;
}

export interface Place {
  /** The commands before it: `chaos kill`, or nothing for the first word. */
  readonly commands: string;
  readonly words: readonly Word[];
}

/** The place after each command and its subcommands, outermost first. */
export function placesOf(command: Command, commands = ''): Place[] {
  const here = { commands, words: [...subcommandsOf(command), ...choicesOf(command), ...flagsOf(command)] };
  const below = command.commands.flatMap((each) =>
    [each.name(), ...each.aliases()].flatMap((name) => placesOf(each, `${commands} ${name}`.trim())),
  );
  return [here, ...below];
}

/** Flags that stand before a value, wherever they are. */
export function flagsWithValue(places: readonly Place[]): string[] {
  const flags = places.flatMap(({ words }) => words.filter(({ takesValue }) => takesValue));
  return [...new Set(flags.map(({ word }) => word))];
}

function subcommandsOf({ commands }: Command): Word[] {
  return commands.flatMap((each) =>
    [each.name(), ...each.aliases()].map((word) => ({ word, means: brief(each.description()), takesValue: false })),
  );
}

function choicesOf({ registeredArguments }: Command): Word[] {
  const choices = registeredArguments[0]?.argChoices ?? [];
  return choices.map((word) => ({ word, means: '', takesValue: false }));
}

function flagsOf(command: Command): Word[] {
  return command.options.flatMap(({ long, description, required, optional }) =>
    long ? [{ word: long, means: brief(description), takesValue: required || optional }] : [],
  );
}

const brief = (text: string): string => text.split(/[.:;,(] ?/)[0]!.trim();
