/** `troupe settings set` and `unset` for a cluster of `troupe up`. A running cluster is restarted. */
import path from 'node:path';
import type { ChangeOptions } from '../../../fleet/settings/change-settings.js';
import { writeFileAtomicSync } from '../../../runtime/process/atomic-file.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { machineFiles, type PersistedMachine, readPersistedMachine } from '../../../server/node/persisted-machine.js';
import { commandLine } from '../../../server/process/command-line.js';
import { saveLastStart } from '../../../server/process/last-start.js';
import { Progress } from '../../../server/process/progress.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { hasLifetime, isKept } from '../../flags/up/flag-lifetimes.js';
import { parseFlagValues, pickFlags, toArguments } from '../../flags/up/flag-values.js';
import { readKeptConfigFile } from '../../flags/up/kept-config-file.js';
import { assertAuthorizersAreKept } from '../../flags/up/kept-guards.js';
import type { StartRecord } from '../../flags/up/kept-settings.js';
import { MACHINE_FIELDS } from '../../flags/up/machine-settings.js';
import { assertOwnEdgeAddress, checkFlags } from './check-flags.js';
import { planChange, type SettingsChange } from './plan-change.js';
import { isContainerInit, openRestarter, type Restarter } from './restart-single-node.js';
import { readSingleNodeState, resolveFlagName, type SingleNodeState } from './single-node-state.js';
import { assertClusterOwner } from '../../../server/node/cluster-owner.js';

export function setSettings(data: string, options: ChangeOptions): Promise<void> {
  if (!options.settings)
    throw new Error(`specify at least one setting: \`${commandLine('settings', ['set', '--help-all'])}\` lists them`);
  for (const flag of Object.keys(options.settings)) resolveFlagName(flag);
  return change(data, { set: parseFlagValues(toArguments(options.settings), process.cwd()), unset: [] }, options);
}

export const unsetSettings = (data: string, names: readonly string[], options: ChangeOptions): Promise<void> =>
  change(data, { set: {}, unset: names.map(resolveFlagName) }, options);

async function change(data: string, wanted: SettingsChange, options: ChangeOptions): Promise<void> {
  if (options.machine !== undefined) throw new Error('--machine applies only to a fleet: remove it');
  const progress = new Progress();
  const before = readSingleNodeState(data);
  assertClusterOwner(data, 'change its settings');
  const after = planChange(before, wanted);
  const flags = [...Object.keys(wanted.set), ...wanted.unset];
  const run = runningCluster(data);
  const restarter = run && !isContainerInit(run) ? await openRestarter(data, run, before, progress) : undefined;
  for (const flag of flags) restarter?.assertChangeable(flag);
  assertNotInKeptFile(data, after, wanted.unset);
  if ('--authorization-mode' in wanted.set)
    assertAuthorizersAreKept({ ...readKeptConfigFile(after.config, data), ...after.settings }, wanted.set, data);
  if (isApplied(before, wanted)) return progress.print('These settings are already applied.');
  assertOwnEdgeAddress(wanted.set);
  if (restarter) await restarter.check(after);
  // Otherwise one missing file would prevent the removal of the setting that names another.
  else if (wanted.unset.length === 0) await checkKept(after);
  const names = flags.join(', ');
  if (options.dryRun) return progress.print(`${names} would change. No changes were made (--dry-run).`);
  const revert = save(data, before, after, wanted.unset);
  if (!restarter) return progress.print(`Changed ${names}. This applies from the next start.`);
  await restartOrRevert(restarter, before, after, revert);
  progress.print(`Changed ${names}.`);
}

/** The next start would read such a flag from the file again. */
function assertNotInKeptFile(data: string, { config }: StartRecord, unset: readonly string[]): void {
  const inFile = unset.length > 0 ? readKeptConfigFile(config, data) : {};
  const flag = unset.find((one) => one in inFile);
  if (flag !== undefined) throw new Error(`${config?.file} sets ${flag}: remove it from that file, and start again`);
}

function isApplied({ flags, kept, pending }: SingleNodeState, { set, unset }: SettingsChange): boolean {
  const isSet = ([flag, values]: [string, readonly string[]]): boolean =>
    !(flag in pending) && deepEqual(kept[flag], values);
  // A component may have a value from before the settings were recorded.
  const isUnset = (flag: string): boolean =>
    !(flag in { ...flags, ...kept, ...pending }) && !hasLifetime(flag, 'component');
  return Object.entries(set).every(isSet) && unset.every(isUnset);
}

const checkKept = ({ flags, settings, pending }: StartRecord): Promise<void> =>
  checkFlags({ ...pickFlags(flags, isKept), ...settings, ...pending });

/** Returns a function that restores the files. */
function save(data: string, before: SingleNodeState, after: StartRecord, unset: readonly string[]): () => void {
  const machine = readPersistedMachine(data);
  const cleared = unset.flatMap((flag) => MACHINE_FIELDS[flag] ?? []);
  const saveMachine = (content: PersistedMachine | undefined): void => {
    if (cleared.length > 0 && machine)
      writeFileAtomicSync(path.join(data, machineFiles[0]), `${JSON.stringify(content)}\n`, 0o644);
  };
  const { typed, settings, pending, config } = after;
  saveLastStart(data, { ...before.last, typed, settings, pending, config });
  saveMachine({ ...machine, ...Object.fromEntries(cleared.map((field) => [field, undefined])) });
  return () => {
    saveLastStart(data, before.last);
    saveMachine(machine);
  };
}

async function restartOrRevert(
  restarter: Restarter,
  before: StartRecord,
  after: StartRecord,
  revert: () => void,
): Promise<void> {
  try {
    await restarter.restart(after.typed);
  } catch (error) {
    revert();
    await restarter.restart(before.typed);
    throw new Error(`the change was undone, because the cluster failed with it: ${(error as Error).message}`);
  }
}
