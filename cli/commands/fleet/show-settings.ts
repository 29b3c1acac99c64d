/** `troupe settings` and `troupe settings get`. */
import { ownControl } from '../../../schemas/fleet/machines.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { commandLine } from '../../../server/process/command-line.js';
import { excludedFlags, flagAliases, settingCatalog } from '../../../fleet/settings/setting-flags.js';
import { columnsOf } from '../../output/table.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import type { MachinesOptions } from './machines.js';
import { fetchStatus, SettingsNotServedError, type SettingsStatus } from '../../../fleet/settings/settings-client.js';

export interface NodeState {
  readonly name: string;
  readonly address: string;
  /** Absent if the node did not respond. */
  readonly status?: SettingsStatus;
  readonly error?: string;
  /** The node runs a release without fleet settings. */
  readonly isOutdated?: boolean;
}

/** The state of each control-plane node, this one first. Throws on a worker. */
export function nodeStates(folder: FleetDirectory): Promise<readonly NodeState[]> {
  const fleet = folder.read();
  const own = ownControl(fleet);
  if (!own) throw new Error(`${fleet.machine} is a worker: run this command on a control-plane node`);
  const states = [own, ...fleet.controlMachines.filter((one) => one !== own)].map(({ name, address }) =>
    fetchStatus(folder, address).then(
      (status): NodeState => ({ name, address, status }),
      (error: Error) => ({ name, address, error: error.message, isOutdated: error instanceof SettingsNotServedError }),
    ),
  );
  return Promise.all(states);
}

/** Resolves a name such as `dns`, `--dns` or an alias to its flag. Throws one line if it is not a setting. */
export function resolveSettingName(name: string): string {
  const typed = `--${name.replace(/^--/, '')}`;
  const flag = flagAliases[typed] ?? typed;
  if (settingCatalog().has(flag)) return flag;
  const reason = excludedFlags[flag] ?? `\`${commandLine('settings', ['set', '--help'])}\` lists them`;
  throw new Error(`${typed} is not a setting: ${reason}`);
}

/** Never prints file contents, which may be secret. On a worker, prints that machine's settings. */
export async function listSettings(options: MachinesOptions): Promise<void> {
  const folder = new FleetDirectory(options.fleet);
  const fleet = folder.read();
  const { revision, flags, files, machineFlags } = folder.readSettings();
  const isControl = ownControl(fleet) !== undefined;
  const records = isControl ? folder.readMachines() : [{ name: fleet.machine, settings: machineFlags }];
  const machines = Object.fromEntries(records.flatMap(({ name, settings }) => (settings ? [[name, settings]] : [])));
  const states = isControl ? await nodeStates(folder) : [];
  const controlPlane = Object.fromEntries(states.map((state) => [state.name, describe(state)]));
  if (options.output === 'json')
    return print(JSON.stringify({ revision, cluster: flags, machines, controlPlane }, undefined, 2));
  const rowsOf = (scope: string, some: SettingFlags) =>
    Object.entries(some).map(([flag, values]) => {
      const shown = values.map((value) => (Object.hasOwn(files, value) ? '(stored file)' : value));
      return [flag, values.length === 0 ? 'true' : shown.join(' '), scope];
    });
  const rows = [...rowsOf('cluster', flags), ...Object.entries(machines).flatMap(([name, own]) => rowsOf(name, own))];
  print(
    rows.length > 0
      ? columnsOf([['SETTING', 'VALUE', 'SCOPE'], ...rows]).join('\n')
      : 'All settings have their defaults.',
  );
  if (isControl) print(`\n${columnsOf([['CONTROL-PLANE NODE', 'STATE'], ...Object.entries(controlPlane)]).join('\n')}`);
}

function describe({ status, error, isOutdated }: NodeState): string {
  if (!status) return isOutdated ? 'runs a version without settings' : `unreachable (${error})`;
  const pending = Object.keys(status.pending);
  return `revision ${status.settings.revision}, ${pending.length > 0 ? `waiting for ${pending.join(', ')}` : 'ready'}`;
}

/** Prints a cluster-wide value, or the content of its stored file. */
export function getSetting(name: string, options: MachinesOptions): void {
  const flag = resolveSettingName(name);
  const { flags, files } = new FleetDirectory(options.fleet).readSettings();
  const values = flags[flag];
  if (!values)
    throw new Error(`${flag} is not set on this machine: \`${commandLine('settings')}\` lists the current settings`);
  const texts = values.map((value) => (Object.hasOwn(files, value) ? files[value]!.trimEnd() : value));
  print(values.length === 0 ? 'true' : texts.join('\n'));
}

const print = (text: string): void => void process.stdout.write(`${text}\n`);
