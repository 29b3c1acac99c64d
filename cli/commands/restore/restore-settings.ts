/** Writes the flags in the backup of a `troupe up` cluster as a file for `--config`, and the files that they name. */
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import path from 'node:path';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import { statePath, writeState } from '../../../features/backups/cluster/local-cluster.js';
import type { SingleNodeMetadata } from '../../../fleet/backup/backup-file.js';
import { DIRECTORY_PLACEHOLDER } from '../../../fleet/settings/process-settings.js';
import { settingCatalog } from '../../../fleet/settings/setting-flags.js';
import { hasAddress } from '../../../node-agent/network/machine-routes.js';
import { isDamagedRecord } from '../../../server/node/data-directory.js';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { collectValues } from '../../../server/flags/access-flags.js';
import { networkFile } from '../../../server/node/machine-network.js';
import { machineFiles, type PersistedMachine } from '../../../server/node/persisted-machine.js';
import { saveLastStart } from '../../../server/process/last-start.js';
import { pickFlags, toArguments } from '../../flags/up/flag-values.js';
import { settingsAmong } from '../../flags/up/kept-settings.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { displayPath } from '../../../server/process/command-line.js';
import { RESTORED_CONFIG_FILE } from '../../../server/process/machine-directories.js';
import type { OwnFiles } from './own-files.js';

export interface StartOverrides {
  readonly api?: string;
  readonly runtime?: string;
}

/** Returns warnings about the flags that are left out, and about files that the backup's copies replace. */
export function restoreSettings(
  data: string,
  { start, files: saved = {}, dataDirectory = data }: SingleNodeMetadata,
  { api, runtime }: StartOverrides,
  isBesideOriginal: boolean,
  own: OwnFiles,
): string[] {
  restoreMachineFiles(data, saved, isBesideOriginal);
  const { flags = {}, files = {} } = start ?? {};
  // The replaced store may need the keys that an earlier restore wrote.
  const name = `settings-${Date.now()}`;
  const directory = statePath({ data }, name);
  for (const [file, text] of Object.entries(files))
    writeState({ data }, path.join(name, path.basename(file)), text.split(DIRECTORY_PLACEHOLDER).join(directory));
  const isForeign = (flag: string, value: string): boolean => {
    if (flag === '--api') return !api && ((isBesideOriginal && !value.endsWith(':0')) || !isListenable(hostOf(value)));
    if (flag === '--edge-address') return isBesideOriginal || !isListenable(value);
    if (flag === '--node-container') return value === 'on' && (runtime ?? 'docker') !== 'docker';
    if (flag === '--audit-log-path') return value !== '-' && dataDirectory !== data;
    return flag === '--dashboard-port'
      ? isBesideOriginal
      : !!settingCatalog().get(flag)?.isPerMachine && !existsSync(value);
  };
  const config: Record<string, unknown> = { data };
  const restored: Record<string, readonly string[]> = {};
  const dropped: string[] = [];
  for (const [flag, values] of Object.entries(flags)) {
    const placed =
      own.usable[flag] ?? values.map((value) => (Object.hasOwn(files, value) ? path.join(directory, value) : value));
    const isList = settingCatalog().get(flag)?.option.parseArg === collectValues;
    if (isForeign(flag, values.at(-1) ?? '')) {
      dropped.push(`${flag} ${values.at(-1)}`);
      continue;
    }
    restored[flag] = isList ? placed : placed.slice(-1);
    config[flag.slice(2)] = isList ? placed : (placed.at(-1) ?? true);
  }
  writeState({ data }, RESTORED_CONFIG_FILE, yamlText({ ...config, ...(api && { api }), runtime }));
  const copies = pickFlags(restored, (flag) => !(flag in own.usable) && Object.hasOwn(files, flags[flag]![0] ?? ''));
  if (own.kept) {
    const needed = pickFlags(copies, (flag) => flag in own.unusable);
    keepOwnSettings(data, own.kept, needed, { api, runtime });
    return describeCopies(needed, own);
  }
  // The backup's settings replace those of the directory, and a later start needs no file to keep them.
  const settings = settingsAmong(restored, restored);
  const typed = { '--config': [statePath({ data }, RESTORED_CONFIG_FILE)] };
  if (start) saveLastStart(data, { cwd: process.cwd(), args: toArguments(restored), typed, settings });
  const unread = { ...own.usable, ...own.unusable, ...(own.config !== undefined && { '--config': [own.config] }) };
  return [
    ...dropped.map((flag) => `${flag} is not restored, because it belongs to the original's machine or directory.`),
    ...describeCopies(copies, own),
    ...Object.entries(pickFlags(unread, (flag) => !(flag in restored))).map(
      ([flag, values]) => `${flag} ${describePaths(values)} is no longer read, because the backup's flags apply.`,
    ),
  ];
}

/** The changes count as typed, so that they also override the keys of a configuration file. */
function keepOwnSettings(
  data: string,
  { cwd, args, typed, settings, pending, config }: NonNullable<OwnFiles['kept']>,
  copies: SettingFlags,
  { api, runtime }: StartOverrides,
): void {
  const machine = { ...(api && { '--api': [api] }), ...(runtime && { '--runtime': [runtime] }) };
  saveLastStart(data, {
    cwd,
    args: [...args, ...toArguments(copies)],
    typed: { ...typed, ...copies, ...machine },
    settings: { ...settings, ...settingsAmong(copies, copies) },
    pending: { ...pending, ...machine },
    config,
  });
}

const describePaths = (files: readonly string[]): string => files.map((file) => shellWord(displayPath(file))).join(' ');

function describeCopies(copies: SettingFlags, { unusable }: OwnFiles): string[] {
  return Object.entries(copies).map(([flag, files]) => {
    const start = `${flag} now reads the backup's copy ${describePaths(files)}`;
    const replaced = unusable[flag] ?? [];
    if (replaced.length === 0) return `${start}. Make your changes there, or set the flag to your own file.`;
    const cause = replaced.every(existsSync) ? 'cannot decrypt the restored store' : 'is missing';
    return `${start}, because ${describePaths(replaced)} ${cause}. To use your file again, add the copy's entries to it and set the flag to it.`;
  });
}

const hostOf = (hostAndPort: string): string =>
  hostAndPort.slice(0, hostAndPort.lastIndexOf(':')).replace(/^\[|\]$/g, '');

function isListenable(host: string): boolean {
  return !isIP(host) || /^(127\.|0\.0\.0\.0$|::1?$)/.test(host) || hasAddress(host);
}

/** Intact files stay, because they describe the containers and the network that this machine has now. */
function restoreMachineFiles(data: string, saved: Readonly<Record<string, string>>, isBesideOriginal: boolean): void {
  const convertMachine = (text: string): string => {
    const { apiHost, ...machine }: PersistedMachine = JSON.parse(text);
    const api = apiHost !== undefined && !isBesideOriginal && isListenable(apiHost) && { apiHost };
    return JSON.stringify({ ...machine, ...api, docker: undefined, cri: undefined });
  };
  const portable: Readonly<Record<string, (text: string) => string>> = {
    [machineFiles[0]]: convertMachine,
    [machineFiles[1]]: (text) => text,
    [networkFile]: (text) => JSON.stringify({ network: JSON.parse(text).network }),
  };
  for (const [name, convert] of Object.entries(portable))
    if (saved[name] && (!existsSync(path.join(data, name)) || isDamagedRecord(path.join(data, name))))
      writeFileAtomicSync(path.join(data, name), convert(saved[name]), 0o644);
}
