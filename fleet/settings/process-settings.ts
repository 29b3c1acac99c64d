/** Selects and merges fleet settings, and converts them to the arguments and files of one process. Pure. */
import path from 'node:path';
import type { SettingFlags, SettingValues } from '../../schemas/fleet/settings.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { type ProcessRole, settingCatalog } from './setting-flags.js';
import { auditFiles } from '../state/audit-files.js';

/** In a stored file, this is replaced with the directory of the process that reads it. */
export const DIRECTORY_PLACEHOLDER = '/@troupe-settings@';

const auditFileNames: Readonly<Record<string, string>> = {
  '--audit-policy': auditFiles.policy,
  '--audit-webhook-config-file': auditFiles.webhook,
};

/** The name of a flag's `index`th file. */
export const storedFileName = (flag: string, index: number): string =>
  auditFileNames[flag] ?? `setting-${flag.slice(2)}.${index}`;

const isFileOf = (flag: string, name: string): boolean =>
  name === auditFileNames[flag] || name.startsWith(`setting-${flag.slice(2)}.`);

/** The selected flags with their files. */
export function pickSettings({ flags, files }: SettingValues, isChosen: (flag: string) => boolean): SettingValues {
  const chosen = Object.entries(flags).filter(([flag]) => isChosen(flag));
  const theirs = Object.entries(files).filter(([name]) => chosen.some(([flag]) => isFileOf(flag, name)));
  return { flags: Object.fromEntries(chosen), files: Object.fromEntries(theirs) };
}

/** Each flag in `changes` replaces the same flag in `base`, including its files. */
export function mergeSettings(base: SettingValues, changes: SettingValues): SettingValues {
  const rest = pickSettings(base, (flag) => !(flag in changes.flags));
  return { flags: { ...rest.flags, ...changes.flags }, files: { ...rest.files, ...changes.files } };
}

/** The flags whose values or files differ. */
export function changedFlags(before: SettingValues, after: SettingValues): readonly string[] {
  const only = (values: SettingValues, flag: string) => pickSettings(values, (key) => key === flag);
  const all = Object.keys({ ...before.flags, ...after.flags });
  return all.filter((flag) => !deepEqual(only(before, flag), only(after, flag)));
}

export const withoutFiles = (flags: SettingFlags = {}): SettingValues => ({ flags, files: {} });

interface ProcessSettings {
  readonly args: readonly string[];
  /** To be written into the process's directory. */
  readonly files: Readonly<Record<string, string>>;
}

export function processSettings(all: SettingValues, role: ProcessRole, directory: string): ProcessSettings {
  const { flags, files } = pickSettings(all, (flag) => settingCatalog().get(flag)?.roles.includes(role) === true);
  const args = Object.entries(flags).flatMap(([flag, values]) => {
    if (values.length === 0) return [flag];
    const isStored = (value: string) => isFileOf(flag, value) && value in files;
    return values.map((value) => `${flag}=${isStored(value) ? path.join(directory, value) : value}`);
  });
  const placed = Object.entries(files).map(([name, text]) => [name, text.split(DIRECTORY_PLACEHOLDER).join(directory)]);
  return { args, files: Object.fromEntries(placed) };
}
