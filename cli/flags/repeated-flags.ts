/** Warns when a repeated flag loses a value. Flags whose parser adds the values up, such as lists, lose none. */
import type { Command, Option } from 'commander';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { shellWord } from '../../schemas/text/shell-word.js';
import { isListFlag } from '../../server/flags/list-flag.js';
import { hidePasswords } from '../output/hide-passwords.js';

interface Occurrence {
  readonly option: Option;
  /** Undefined for a switch. */
  readonly text: string | undefined;
}

/** Call after adding the subcommands. The warnings precede the command's action. */
export function warnAboutRepeatedFlags(program: Command, warn: (line: string) => void): Command {
  const given: (Occurrence & { readonly command: Command })[] = [];
  const listen = (command: Command): void => {
    for (const option of command.options)
      command.on(`option:${option.name()}`, (text?: string | null) => {
        given.push({ command, option, text: text ?? undefined });
      });
    command.commands.forEach(listen);
  };
  listen(program);
  return program.hook('preAction', () => {
    // A switch and its negation share the attribute.
    const byFlag = Map.groupBy(given, ({ command, option }) => `${command.name()} ${option.attributeName()}`);
    for (const occurrences of byFlag.values()) {
      const last = occurrences.at(-1)!;
      if (!losesValue(occurrences, last.command.getOptionValue(last.option.attributeName()))) continue;
      warn(`Warning: ${last.option.long ?? last.option.short} is given with different values; ${spell(last)} applies.`);
    }
  });
}

function losesValue(occurrences: readonly Occurrence[], value: unknown): boolean {
  const { option, text } = occurrences.at(-1)!;
  if (option.variadic || occurrences.every((other) => other.option === option && other.text === text)) return false;
  if (text === undefined || !option.parseArg) return true;
  const items = text.split(',');
  const isIncluded = (other: Occurrence): boolean => other.text!.split(',').every((item) => items.includes(item));
  if (isListFlag(option) && occurrences.every(isIncluded)) return false;
  return deepEqual(comparable(value), comparable(option.parseArg(text, option.defaultValue)));
}

const comparable = (value: unknown): unknown => (value instanceof Map ? [...value] : value);

const spell = ({ option, text }: Occurrence): string =>
  `${option.long ?? option.short}${text === undefined ? '' : ` ${shellWord(hidePasswords(text))}`}`;
