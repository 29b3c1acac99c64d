/** `troupe settings` and `troupe settings get` for a fleet. */
import { localControlPlaneNode, runsControlPlane } from '../../../schemas/fleet/machines.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { commandLine } from '../../../server/process/command-line.js';
import { columnsOf } from '../../../server/process/table.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import type { MachinesOptions } from '../../../fleet/state/cluster-access.js';
import { type NodeState, nodeStates } from '../../../fleet/settings/node-states.js';
import { resolveSettingName } from '../../../fleet/settings/setting-flags.js';
import { stdout } from '../../../server/process/terminal.js';

/** Never prints file contents, which may be secret. On a worker, prints that machine's settings. */
export async function listSettings(options: MachinesOptions): Promise<void> {
  const directory = new FleetDirectory(options.fleet);
  const fleet = directory.read();
  const { revision, flags, files, machineFlags } = directory.readSettings();
  const isControlPlane = localControlPlaneNode(fleet) !== undefined;
  const records = runsControlPlane(fleet)
    ? directory.readMachines()
    : [{ name: fleet.machine, settings: machineFlags }];
  const machines = Object.fromEntries(records.flatMap(({ name, settings }) => (settings ? [[name, settings]] : [])));
  const states = isControlPlane ? await nodeStates(directory) : [];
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
  if (isControlPlane)
    print(`\n${columnsOf([['CONTROL-PLANE NODE', 'STATE'], ...Object.entries(controlPlane)]).join('\n')}`);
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
  process.stdout.write(`${values.length === 0 ? 'true' : texts.join('\n')}\n`);
}

const print = (text: string): void => void stdout.write(`${text}\n`);
