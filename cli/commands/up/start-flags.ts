/**
 * The flags that cannot change while a cluster runs, so that a second `troupe up` can report which of its flags are
 * ignored. Pure.
 */
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import type { MachineOptions } from '../../../server/node/machine.js';
import type { RunFile } from '../../../server/process/run-file.js';
import { hasLifetime } from '../../flags/up/flag-lifetimes.js';
import { pickFlags } from '../../flags/up/flag-values.js';

type Flags = Readonly<Record<string, string>>;

const defaultCluster = 'troupe';

/** Converts to the form of `run.json`. */
function flagsOf(flags: SettingFlags): Flags {
  const isDefaultCluster = (flag: string): boolean => flag === '--cluster' && flags[flag]?.[0] === defaultCluster;
  const given = Object.entries(pickFlags(flags, (flag) => !hasLifetime(flag, 'command') && !isDefaultCluster(flag)));
  return Object.fromEntries(given.map(([flag, values]) => [flag, values.length === 0 ? 'true' : values.join(',')]));
}

/** Also includes the values chosen for flags that were not given. */
export function effectiveFlags(flags: SettingFlags, machine: MachineOptions, url: string): Flags {
  const nodes = machine.runtime === 'simulated' ? machine.nodes : 1;
  const container = machine.runtime === 'docker' && machine.container && { '--node-container': 'on' };
  return {
    '--api': new URL(url).host,
    ...flagsOf(flags),
    ...container,
    '--runtime': machine.runtime,
    '--nodes': String(nodes),
  };
}

/** Returns those of the given flags that differ from the running cluster's. */
export function ignoredFlags(given: SettingFlags, { flags, url }: RunFile): SettingFlags {
  const values = flagsOf(given);
  return pickFlags(given, (name) => {
    const value = values[name];
    if (value === undefined || (name === '--api' && value === new URL(url).host)) return false;
    return flags?.[name] !== value;
  });
}
