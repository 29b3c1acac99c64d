/** Decides which settings a joining machine receives, and when settings prevent it from joining. Pure. */
import { hash } from 'node:crypto';
import type { Fleet } from '../../schemas/fleet/machines.js';
import type { FleetSettings, SettingFlags, SettingValues } from '../../schemas/fleet/settings.js';
import { findSettingsPluginProblem } from '../../server/flags/network-plugin-flags.js';
import { isNodeSetting } from './setting-flags.js';
import type { JoinRequest } from '../join/join-messages.js';
import { pickSettings } from './process-settings.js';

/** The settings for a worker: node settings only, without files. */
export function workerSettings(settings: FleetSettings, { era = 0 }: Fleet, own: SettingFlags = {}): FleetSettings {
  const { revision, changedOn = '' } = settings;
  const { flags } = pickSettings(settings, isNodeSetting);
  return { revision, changedOn, era, flags, files: {}, machineFlags: own };
}

/** Hashes the values and files of each flag. */
export function settingHashes(values: SettingValues): Readonly<Record<string, string>> {
  const hashOf = (flag: string) => hash('sha256', JSON.stringify(pickSettings(values, (key) => key === flag)));
  return Object.fromEntries(Object.keys(values.flags).map((flag) => [flag, hashOf(flag)]));
}

/** The flags that a version would ignore. */
export const unsupportedFlags = (flags: SettingFlags, knownFlags: readonly string[]): readonly string[] =>
  Object.keys(flags).filter((flag) => !knownFlags.includes(flag));

/** Returns why the machine cannot join with these settings, or undefined if it can. */
export function findSettingsMismatch(
  { knownFlags, expectedSettings = {}, runtime, machine }: JoinRequest,
  isControlPlane: boolean,
  settings: FleetSettings,
  fleet: Fleet,
): string | undefined {
  const { flags } = isControlPlane ? settings : workerSettings(settings, fleet);
  const unsupported = unsupportedFlags(flags, Array.isArray(knownFlags) ? knownFlags : []);
  if (unsupported.length > 0)
    return `this version of Troupe would ignore the cluster's ${unsupported.join(', ')}: install the version that the cluster runs`;
  const pluginProblem =
    typeof runtime === 'string' ? findSettingsPluginProblem({ ...flags, ...machine.settings }, runtime) : undefined;
  if (pluginProblem !== undefined) return `with the cluster's settings, ${pluginProblem}`;
  const actual = settingHashes(settings);
  const different = Object.keys(expectedSettings ?? {}).filter((flag) => expectedSettings[flag] !== actual[flag]);
  if (different.length === 0) return undefined;
  return `the cluster has a different value for ${different.join(', ')}, which applies to all machines: join without it, or run \`troupe settings set\` on a control-plane node first`;
}
