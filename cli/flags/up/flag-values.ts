/** Converts between the arguments of `troupe up` and the values of its flags by name. */
import path from 'node:path';
import { Command, type Option } from 'commander';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { collectValues } from '../../../server/flags/access-flags.js';
import { defineUp } from '../../../server/flags/process-flags.js';
import { hidePasswords } from '../../output/hide-passwords.js';
import { hasLifetime } from './flag-lifetimes.js';

/** Returns a fresh parser that throws instead of printing and exiting. */
export const createUpParser = (): Command =>
  defineUp(new Command().exitOverride().configureOutput({ writeErr: () => {} }));

/** Paths become absolute, from `cwd`. Only a repeatable flag has several values, and a switch has none. */
export function parseFlagValues(args: readonly string[], cwd: string): SettingFlags {
  const up = createUpParser();
  const flags: Record<string, readonly string[]> = {};
  for (const option of up.options.filter(({ long }) => !hasLifetime(long!, 'alias'))) {
    const flag = option.long!;
    const valueOf = (text: string): string => {
      if (isPath(option, text)) return path.resolve(cwd, text);
      const parsed: unknown = up.getOptionValue(option.attributeName());
      return typeof parsed === 'string' ? parsed : text; // A parsed list includes the earlier occurrences.
    };
    up.on(`option:${option.name()}`, (text?: string) => {
      const before = option.parseArg === collectValues ? (flags[flag] ?? []) : [];
      flags[flag] = text === undefined ? [] : [...before, valueOf(text)];
    });
  }
  up.parseOptions([...args]);
  return flags;
}

/** `-` is standard output, and an executable without a directory is on the PATH. */
function isPath({ flags }: Option, text: string): boolean {
  if (flags.endsWith('<path>')) return text.includes('/');
  return /<(file|folder|dir)>/.test(flags) && text !== '-' && text !== '';
}

export const toArguments = (flags: SettingFlags): string[] =>
  Object.entries(flags).flatMap(([flag, values]) =>
    values.length === 0 ? [flag] : values.map((value) => `${flag}=${value}`),
  );

export const pickFlags = (flags: SettingFlags, isChosen: (flag: string) => boolean): SettingFlags =>
  Object.fromEntries(Object.entries(flags).filter(([flag]) => isChosen(flag)));

/** Formats flags as they are typed, but without passwords. */
export const describeFlags = (flags: SettingFlags): string =>
  Object.entries(flags)
    .flatMap(([flag, values]) =>
      values.length === 0 ? [flag] : values.map((value) => `${flag} ${shellWord(hidePasswords(value))}`),
    )
    .join(' ');
