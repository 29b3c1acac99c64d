/** `troupe settings set` and `troupe settings unset`. */
import { ForegroundClock } from '../../runtime/process/clock.js';
import { type FleetSettings, isNewer, type SettingFlags, type SettingValues } from '../../schemas/fleet/settings.js';
import { commandLine } from '../../server/process/command-line.js';
import { Progress } from '../../server/process/progress.js';
import { assertOwnCluster, type MachinesOptions, withCluster } from '../state/cluster-access.js';
import { FleetDirectory } from '../state/fleet-directory.js';
import { findPluginChangeProblems, PLUGIN_FLAG } from './plugin-change.js';
import { poolProblems } from './pool-problems.js';
import { assertNoProblems } from '../state/preflight.js';
import { checkSettings } from './check-settings.js';
import { changeMachineSettings } from './machine-settings.js';
import { changedFlags, mergeSettings, pickSettings } from './process-settings.js';
import { changeProblems, ENCRYPTION_FLAG } from './setting-changes.js';
import { embedFiles } from './setting-files.js';
import { fetchStatus, pushSettings } from './settings-client.js';
import { SETTINGS_POLL_MS } from './settings-follower.js';
import { SECOND_WAVE_MS } from './restart-waves.js';
import { rollOut } from './settings-rollout.js';
import { type NodeState, nodeStates } from './node-states.js';
import { resolveSettingName, isNodeSetting, settingCatalog, type SettingOptions } from './setting-flags.js';

export interface ChangeOptions extends MachinesOptions, SettingOptions {
  readonly machine?: string;
  readonly dryRun?: boolean;
}

interface SettingsChange {
  /** The flags as they were typed. */
  readonly set: SettingFlags;
  readonly unset: readonly string[];
}

export function setSettings(options: ChangeOptions): Promise<void> {
  if (!options.settings)
    throw new Error(`specify at least one setting: \`${commandLine('settings', ['set', '--help'])}\` lists them`);
  return change({ set: options.settings, unset: [] }, options);
}

export const unsetSettings = (names: readonly string[], options: ChangeOptions): Promise<void> =>
  change({ set: {}, unset: names.map(resolveSettingName) }, options);

function change(wanted: SettingsChange, options: ChangeOptions): Promise<void> {
  const apply = (before: SettingValues) =>
    mergeSettings(
      pickSettings(before, (flag) => !wanted.unset.includes(flag)),
      embedFiles(wanted.set),
    );
  const flags = [...Object.keys(wanted.set), ...wanted.unset];
  if (options.machine !== undefined) return changeMachineSettings(options.machine, flags, apply, options);
  const own = flags.filter((flag) => settingCatalog().get(flag)!.isPerMachine);
  assertNoProblems(own.map((flag) => `${flag} is a per-machine setting: add --machine NAME`));
  return changeClusterSettings(apply, options);
}

async function changeClusterSettings(
  apply: (before: SettingValues) => SettingValues,
  options: ChangeOptions,
): Promise<void> {
  await assertOwnCluster(options);
  const progress = new Progress();
  const directory = new FleetDirectory(options.fleet);
  const states = await nodeStates(directory);
  const all = states.flatMap(({ status, isNonVoting }) => (status && !isNonVoting ? status.settings : []));
  const before = all.reduce(
    (newest, candidate) => (isNewer(candidate, newest) ? candidate : newest),
    directory.readSettings(),
  );
  const values = apply(before);
  const changed = changedFlags(before, values);
  if (changed.length === 0) return progress.print('These settings are already applied.');
  await checkSettings(values, options.settings);
  assertNoProblems([
    ...changeProblems(before, values, states.length),
    ...poolProblems(directory.read(), values.flags),
    ...availabilityProblems(states, changed),
  ]);
  if (changed.includes(PLUGIN_FLAG))
    assertNoProblems(await withCluster(options, (_, client) => findPluginChangeProblems(client, values.flags)));
  if (options.dryRun) return progress.print(`${changed.join(', ')} would change. No changes were made (--dry-run).`);
  const next: FleetSettings = { ...values, revision: before.revision + 1, changedOn: directory.read().machine };
  const addressOf = (machine: string) => states.find(({ name }) => name === machine)!.address;
  const reachable = states.flatMap(({ name, status }) => (status ? name : []));
  await rollOut(reachable, before, next, {
    clock: new ForegroundClock(),
    push: (machine, settings) => pushSettings(directory, addressOf(machine), settings),
    status: (machine) => fetchStatus(directory, addressOf(machine)),
    print: (line) => progress.print(line),
  });
  progress.print(`Changed ${changed.join(', ')} on ${reachable.join(', ')}.`);
  for (const { name, status } of states)
    if (!status) progress.print(`${name} will apply the change when it is available again.`);
  if (changed.some(isNodeSetting))
    progress.print(
      `Workers restart their node agents within ${SETTINGS_POLL_MS / 1000} s, or ${SECOND_WAVE_MS / 1000} s in a site. Pods keep running.`,
    );
}

/**
 * Requiring a majority of the voting nodes ensures that each change sees the previous one. Encryption changes need
 * every node, because a node that missed a new key could not read the store.
 */
function availabilityProblems(states: readonly NodeState[], changed: readonly string[]): readonly string[] {
  const outdated = states.filter(({ status }) => changed.some((flag) => status?.knownFlags.includes(flag) === false));
  if (outdated.length > 0)
    return outdated.map(({ name }) => `${name} runs a version without this setting: run \`troupe upgrade\` there`);
  const needsAll = changed.includes(ENCRYPTION_FLAG);
  const counted = states.filter(({ isNonVoting }) => needsAll || !isNonVoting);
  const unavailable = counted.filter(({ status }) => !status);
  const needed = needsAll ? counted.length : Math.floor(counted.length / 2) + 1;
  if (counted.length - unavailable.length >= needed) return [];
  const causes = unavailable.map(({ name, error }) => `${name} (${error})`).join(' and ');
  return [`this change needs ${needed} of ${counted.length} control-plane nodes: start ${causes}`];
}
